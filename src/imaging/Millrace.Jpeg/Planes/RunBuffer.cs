using System.Buffers;
using System.Runtime.InteropServices;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// A pooled buffer of <see cref="FloatRun"/> elements, aligned so that no vector crosses a cache line.
/// </summary>
internal sealed class RunBuffer : IDisposable
{
    private const int LineBytes = 64;

    private readonly byte[] _bytes;
    private readonly int _start;
    private readonly int _length;

    public RunBuffer(int runs)
    {
        _length = checked(runs * FloatRun.Length * sizeof(float));
        _bytes = ArrayPool<byte>.Shared.Rent(_length + LineBytes);
        // The array is not pinned. If the garbage collector moves it, the lost alignment affects only performance.
        _start = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(_bytes, 0) & (LineBytes - 1));
        // Clear the pooled memory. Unused vector elements are also computed, and leftover denormal values in them would
        // slow down the arithmetic.
        Runs.Clear();
    }

    public Span<FloatRun> Runs => MemoryMarshal.Cast<byte, FloatRun>(_bytes.AsSpan(_start, _length));

    public Span<FloatSquare> Squares => MemoryMarshal.Cast<FloatRun, FloatSquare>(Runs);

    public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);
}
