using System.Buffers;
using System.Runtime.InteropServices;

namespace Millrace.Jpeg.Buffers;

/// <summary>
/// A large buffer from the native heap, which is the kernel's only pool: libvips and the codecs use it too. The buffer
/// can hold data of an earlier image, so only elements that have been written may reach a result.
/// </summary>
/// <remarks>
/// A span must not be used after the buffer is disposed. A pinned buffer keeps its memory until it is unpinned.
/// </remarks>
public sealed unsafe class PooledBuffer<T> : MemoryManager<T>, IDisposable where T : unmanaged
{
    // No vector crosses a cache line.
    private const int LineBytes = 64;

    private readonly void* _block;
    private readonly T* _start;
    private int _length;

    // The owner and each pin.
    private int _users = 1;

    public PooledBuffer(int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        _block = NativeMemory.Alloc(((nuint)length * (nuint)sizeof(T)) + LineBytes);
        _start = (T*)(((nint)_block + LineBytes - 1) & -LineBytes);
        _length = length;
        OpenBuffers.Add(this);
    }

    /// <summary>The elements, or none after the buffer has been disposed.</summary>
    public Span<T> Span => MemoryMarshal.CreateSpan(ref *_start, _length);

    public override Span<T> GetSpan() => Span;

    public override MemoryHandle Pin(int elementIndex = 0)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)elementIndex, (uint)_length);
        Interlocked.Increment(ref _users);
        return new(_start + elementIndex, pinnable: this);
    }

    public override void Unpin() => Release();

    public void Dispose() => Dispose(disposing: true);

    protected override void Dispose(bool disposing)
    {
        if (!OpenBuffers.Remove(this)) return;
        _length = 0;
        Release();
    }

    private void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0) NativeMemory.Free(_block);
    }
}
