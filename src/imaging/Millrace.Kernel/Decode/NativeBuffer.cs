using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>
/// A stream over uninitialized native memory of a fixed size. Unlike a large array, the memory can be reused as soon as
/// the stream is disposed.
/// </summary>
internal sealed unsafe class NativeBuffer : UnmanagedMemoryStream
{
    private byte* _start;

    public NativeBuffer(int length)
    {
        _start = (byte*)NativeMemory.Alloc((nuint)length);
        Initialize(_start, length, length, FileAccess.ReadWrite);
    }

    /// <summary>The whole buffer, which is valid until this instance is disposed.</summary>
    public Span<byte> Bytes => new(_start, (int)Length);

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        NativeMemory.Free(_start);
        _start = null;
    }
}
