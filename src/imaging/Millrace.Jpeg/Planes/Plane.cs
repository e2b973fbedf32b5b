using Millrace.Jpeg.Buffers;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// The samples of one component, in pooled memory. The width and height are padded to a multiple of 32.
/// </summary>
public sealed class Plane(int width, int height) : IDisposable
{
    private readonly PooledBuffer<byte> _samples = new(checked(Padded(width) * Padded(height)));

    public int Width => width;

    public int Height => height;

    public int Stride { get; } = Padded(width);

    /// <summary>All rows, including their padding.</summary>
    public ReadOnlyMemory<byte> Samples => _samples.Memory;

    /// <summary>Returns a row without its padding.</summary>
    public Span<byte> Row(int y) => _samples.Span.Slice(y * Stride, Width);

    /// <summary>Returns the buffer from the start of a row to the end.</summary>
    public Span<byte> RowAt(int y) => _samples.Span[(y * Stride)..];

    /// <summary>Fills the padding by replicating the last column and the last row.</summary>
    public void RepeatEdges()
    {
        for (var y = 0; y < Height; y++) RowAt(y)[Width..Stride].Fill(Row(y)[^1]);
        for (var y = Height; y < Padded(Height); y++) RowAt(Height - 1)[..Stride].CopyTo(RowAt(y));
    }

    public void Dispose() => _samples.Dispose();

    private static int Padded(int length) => (length + FloatRun.Length - 1) & -FloatRun.Length;
}
