namespace Millrace.Outbound;

/// <summary>
/// A read-only stream that throws <see cref="TooManyBytesException"/> as soon as the inner stream returns more than
/// <paramref name="bytesMax"/> bytes, regardless of any declared length.
/// </summary>
internal sealed class LimitedStream(Stream inner, long bytesMax) : Stream
{
    private long _read;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _read;
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Request one byte beyond the limit, to distinguish a body of exactly the limit from a longer one.
        var count = (int)Math.Min(buffer.Length, bytesMax - _read + 1);
        return CountBytes(await inner.ReadAsync(buffer[..count], cancellationToken));
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        CountBytes(inner.Read(buffer, offset, (int)Math.Min(count, bytesMax - _read + 1)));

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) inner.Dispose();
        base.Dispose(disposing);
    }

    private int CountBytes(int read)
    {
        if (read > bytesMax - _read) throw new TooManyBytesException(bytesMax);
        _read += read;
        return read;
    }
}

/// <summary>Thrown when the response body from an untrusted server exceeds the size limit.</summary>
public sealed class TooManyBytesException(long bytesMax)
    : IOException($"The response body exceeds the limit of {bytesMax} bytes.");
