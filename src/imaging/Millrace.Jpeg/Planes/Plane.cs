using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// The samples of one component, in pooled memory. The width and height are padded to a multiple of 32.
/// </summary>
public sealed class Plane(int width, int height) : IDisposable
{
    private readonly byte[] _samples = ArrayPool<byte>.Shared.Rent(checked(Padded(width) * Padded(height)));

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

    /// <summary>Returns a transposed copy. The caller must dispose it.</summary>
    public Plane Transpose()
    {
        var turned = new Plane(Height, Width);
        for (var y = 0; y < Height; y += sizeof(ulong))
        {
            for (var x = 0; x < Width; x += sizeof(ulong))
                TransposeSquare(RowAt(y)[x..], Stride, turned.RowAt(x)[y..], turned.Stride);
        }
        return turned;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_samples);

    private static int Padded(int length) => (length + FloatRun.Length - 1) & -FloatRun.Length;

    // Transposes 8 × 8 bytes in three rounds, each of which interleaves the first half with the second.
    private static void TransposeSquare(ReadOnlySpan<byte> source, int stride, Span<byte> target, int targetStride)
    {
        var (a, b) = (ReadRows(source, 0, stride), ReadRows(source, 2, stride));
        var (c, d) = (ReadRows(source, 4, stride), ReadRows(source, 6, stride));
        for (var round = 0; round < 3; round++) (a, b, c, d) = (Low(a, c), High(a, c), Low(b, d), High(b, d));
        WriteRows(a, target, 0, targetStride);
        WriteRows(b, target, 2, targetStride);
        WriteRows(c, target, 4, targetStride);
        WriteRows(d, target, 6, targetStride);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> ReadRows(ReadOnlySpan<byte> source, int row, int stride) => Vector128.Create(
        BinaryPrimitives.ReadUInt64LittleEndian(source.Slice(row * stride, sizeof(ulong))),
        BinaryPrimitives.ReadUInt64LittleEndian(source.Slice((row + 1) * stride, sizeof(ulong)))).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void WriteRows(Vector128<byte> two, Span<byte> target, int row, int stride)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(target.Slice(row * stride, sizeof(ulong)), two.AsUInt64()[0]);
        BinaryPrimitives.WriteUInt64LittleEndian(target.Slice((row + 1) * stride, sizeof(ulong)), two.AsUInt64()[1]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> Low(Vector128<byte> one, Vector128<byte> other) => Sse2.IsSupported
        ? Sse2.UnpackLow(one, other)
        : (Vector128.WidenLower(one) | (Vector128.WidenLower(other) << 8)).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> High(Vector128<byte> one, Vector128<byte> other) => Sse2.IsSupported
        ? Sse2.UnpackHigh(one, other)
        : (Vector128.WidenUpper(one) | (Vector128.WidenUpper(other) << 8)).AsByte();
}
