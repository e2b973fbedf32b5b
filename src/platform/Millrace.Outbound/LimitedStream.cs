using Millrace.Primitives;

namespace Millrace.Outbound;

/// <summary>
/// A read-only stream that throws <see cref="TooManyBytesException"/> as soon as the inner stream returns more than
/// <paramref name="bytesMax"/> bytes, regardless of any declared length.
/// </summary>
internal sealed class LimitedStream(Stream inner, long bytesMax) : SequentialReadStream
{
    private long _read;

    public override long Position => _read;

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Request one byte beyond the limit, to distinguish a body of exactly the limit from a longer one.
        var count = (int)Math.Min(buffer.Length, bytesMax - _read + 1);
        return CountBytes(await inner.ReadAsync(buffer[..count], cancellationToken));
    }

    public override int Read(byte[] buffer, int offset, int count) =>
        CountBytes(inner.Read(buffer, offset, (int)Math.Min(count, bytesMax - _read + 1)));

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
