using System.Buffers;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// The samples of one component, in pooled memory. The width and height are padded to a multiple of 32.
/// </summary>
public sealed class Plane(int width, int height) : IDisposable
{
    // The pool would keep a larger array while the kernel is idle.
    private const int PooledBytesMax = 16 << 20;

    private readonly byte[] _samples = Allocate(checked(Padded(width) * Padded(height)));

    public int Width => width;

    public int Height => height;

    public int Stride { get; } = Padded(width);

    /// <summary>All rows, including their padding.</summary>
    public ReadOnlyMemory<byte> Samples => _samples;

    /// <summary>Returns a row without its padding.</summary>
    public Span<byte> Row(int y) => _samples.AsSpan(y * Stride, Width);

    /// <summary>Returns the buffer from the start of a row to the end.</summary>
    public Span<byte> RowAt(int y) => _samples.AsSpan(y * Stride);

    /// <summary>Fills the padding by replicating the last column and the last row.</summary>
    public void RepeatEdges()
    {
        for (var y = 0; y < Height; y++) RowAt(y)[Width..Stride].Fill(Row(y)[^1]);
        for (var y = Height; y < Padded(Height); y++) RowAt(Height - 1)[..Stride].CopyTo(RowAt(y));
    }

    public void Dispose()
    {
        if (_samples.Length <= PooledBytesMax) ArrayPool<byte>.Shared.Return(_samples);
    }

    private static byte[] Allocate(int bytes) =>
        bytes <= PooledBytesMax ? ArrayPool<byte>.Shared.Rent(bytes) : GC.AllocateUninitializedArray<byte>(bytes);

    private static int Padded(int length) => (length + FloatRun.Length - 1) & -FloatRun.Length;
}
