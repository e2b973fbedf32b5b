using Amazon.S3.Model;
using Millrace.Core.Objects;
using Millrace.Core.Retries;
using Millrace.Primitives;

namespace Millrace.Storage.S3;

/// <summary>The body of an S3 download. Reads throw if the body is truncated.</summary>
/// <param name="answer">The response, which is disposed with the stream.</param>
/// <param name="key">The object key, for error messages.</param>
/// <param name="silenceTimeout">The timeout for each read.</param>
internal sealed class S3DownloadStream(
    GetObjectResponse answer, ObjectKey key, TimeSpan silenceTimeout, TimeProvider time) : SequentialReadStream
{
    private readonly long _length = answer.ContentLength;
    private long _position;

    public override long Length => _length;

    public override long Position => _position;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty) return 0;
        using var silence = new InactivityTimeout(silenceTimeout, time, cancellationToken);
        try
        {
            return Advance(await answer.ResponseStream.ReadAsync(buffer, silence.Token));
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw CreateTruncatedException(exception);
        }
        catch (Exception exception) when (exception is IOException and not ObjectStoreException or HttpRequestException)
        {
            throw CreateTruncatedException(exception);
        }
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        try
        {
            return count == 0 ? 0 : Advance(answer.ResponseStream.Read(buffer, offset, count));
        }
        catch (IOException exception) when (exception is not ObjectStoreException)
        {
            throw CreateTruncatedException(exception);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) answer.Dispose();
        base.Dispose(disposing);
    }

    private int Advance(int read)
    {
        if (read == 0 && _position < _length) throw CreateTruncatedException(null);
        _position += read;
        return read;
    }

    private ObjectStoreException CreateTruncatedException(Exception? inner) => new(
        ObjectStoreFault.Broken, $"The download of '{key}' failed after {_position} of {_length} bytes.", inner);
}
