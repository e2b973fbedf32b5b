using Millrace.Core.Objects;
using Millrace.Primitives;

namespace Millrace.Storage.ImageSources.Buckets;

/// <summary>The body of a download. Every failed or truncated read throws <see cref="ObjectStoreException"/>.</summary>
/// <param name="length">The expected size in bytes, or null if the response does not declare it.</param>
/// <param name="response">The owner of <paramref name="body"/>, which is disposed with this stream.</param>
internal sealed class DownloadStream(Stream body, long? length, IDisposable response) : SequentialReadStream
{
    private long _position;

    public override long Position => _position;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            return buffer.IsEmpty ? 0 : Advance(await body.ReadAsync(buffer, cancellationToken));
        }
        catch (Exception exception) when (exception is not ObjectStoreException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw CreateFailure(exception);
        }
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        try
        {
            return count == 0 ? 0 : Advance(body.Read(buffer, offset, count));
        }
        catch (Exception exception) when (exception is not ObjectStoreException)
        {
            throw CreateFailure(exception);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) response.Dispose();
        base.Dispose(disposing);
    }

    private int Advance(int read)
    {
        if (read == 0 && _position < length) throw CreateFailure(null);
        _position += read;
        return read;
    }

    private ObjectStoreException CreateFailure(Exception? inner) =>
        new(ObjectStoreFault.Broken, $"The download of a source image failed after {_position} bytes.", inner);
}
