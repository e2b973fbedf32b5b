using System.Buffers;
using Millrace.Jpeg.Buffers;

namespace Millrace.Kernel.Decode;

/// <summary>A stream over a <see cref="PooledBuffer{T}"/> of a fixed size.</summary>
internal sealed unsafe class PooledStream : UnmanagedMemoryStream
{
    private readonly PooledBuffer<byte> _buffer;
    private MemoryHandle _pin;

    public PooledStream(int length)
    {
        _buffer = new(length);
        _pin = _buffer.Pin();
        Initialize((byte*)_pin.Pointer, length, length, FileAccess.ReadWrite);
    }

    /// <summary>The whole buffer, which is valid until this instance is disposed.</summary>
    public Span<byte> Bytes => _buffer.Span;

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _pin.Dispose();
        _buffer.Dispose();
    }
}
