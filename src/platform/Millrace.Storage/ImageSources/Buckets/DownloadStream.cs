using Millrace.Core.Objects;

namespace Millrace.Storage.ImageSources.Buckets;

/// <summary>The body of a download. Every failed or truncated read throws <see cref="ObjectStoreException"/>.</summary>
/// <param name="length">The expected size in bytes, or null if the response does not declare it.</param>
/// <param name="response">The owner of <paramref name="body"/>, which is disposed with this stream.</param>
internal sealed class DownloadStream(Stream body, long? length, IDisposable response) : Stream
{
    private long _position;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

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

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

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

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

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
