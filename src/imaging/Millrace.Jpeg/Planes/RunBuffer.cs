using System.Buffers;
using System.Runtime.InteropServices;

namespace Millrace.Jpeg.Planes;

/// <summary>Pooled <see cref="FloatRun"/>s that begin at a cache line, so that no vector lies in two.</summary>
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
        // The address is only a hint: if the collector moves the array, nothing but speed is lost.
        _start = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(_bytes, 0) & (LineBytes - 1));
        // Unused lanes are computed too, and denormal numbers in them would be slow.
        Runs.Clear();
    }

    public Span<FloatRun> Runs => MemoryMarshal.Cast<byte, FloatRun>(_bytes.AsSpan(_start, _length));

    public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);
}
