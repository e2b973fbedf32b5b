using System.Security.Cryptography;

namespace Millrace.Edge.Http.Uploads;

/// <summary>
/// A read-only stream that hashes the data it reads from an inner stream. Does not dispose the inner stream.
/// </summary>
internal sealed class HashingStream(Stream inner, IncrementalHash hash) : SequentialReadStream
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = await inner.ReadAsync(buffer, cancellationToken);
        hash.AppendData(buffer.Span[..read]);
        return read;
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        var read = inner.Read(buffer, offset, count);
        hash.AppendData(buffer, offset, read);
        return read;
    }
}
