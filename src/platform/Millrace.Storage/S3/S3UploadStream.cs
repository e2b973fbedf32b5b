using System.Runtime.ExceptionServices;
using Millrace.Core.Retries;
using Millrace.Primitives;

namespace Millrace.Storage.S3;

/// <summary>
/// The body of an S3 upload. If the source does not have exactly the declared length, the request fails before its last
/// byte, so nothing is stored. The stream records the source's exception, because the HTTP client hides it.
/// </summary>
/// <param name="source">The data, which is not disposed.</param>
/// <param name="length">The expected length in bytes.</param>
/// <param name="silence">The idle timeout, which is restarted on every read.</param>
internal sealed class S3UploadStream(Stream source, long length, InactivityTimeout silence) : SequentialReadStream
{
    private ExceptionDispatchInfo? _failure;
    private long _position;

    public override long Length => length;

    public override long Position => _position;

    /// <summary>Whether the stream can be read again from the start.</summary>
    public bool CanRewind => source.CanSeek;

    /// <summary>Rewinds the stream to the start.</summary>
    public void Rewind()
    {
        source.Position -= _position;
        _position = 0;
    }

    /// <summary>Throws if reading the source failed.</summary>
    /// <exception cref="UploadSourceException">Reading the source failed.</exception>
    public void ThrowIfFailed()
    {
        if (_failure is not null) throw new UploadSourceException(_failure);
    }

    /// <summary>Throws if the declared length is 0 but the source is not empty.</summary>
    public ValueTask CheckEmptyAsync(CancellationToken cancellationToken) =>
        length == 0 ? CheckEndAsync(cancellationToken) : ValueTask.CompletedTask;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        silence.Restart();
        var target = buffer[..(int)Math.Min(buffer.Length, length - _position)];
        if (target.IsEmpty) return 0;
        try
        {
            return await ReadSourceAsync(target, cancellationToken);
        }
        catch (Exception exception)
        {
            _failure = ExceptionDispatchInfo.Capture(exception);
            throw;
        }
    }

    private async ValueTask<int> ReadSourceAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        var read = await source.ReadAsync(target, cancellationToken);
        if (read == 0) throw new EndOfStreamException($"The content ended after {_position} of {length} bytes.");
        _position += read;
        if (_position == length) await CheckEndAsync(cancellationToken);
        return read;
    }

    private async ValueTask CheckEndAsync(CancellationToken cancellationToken)
    {
        if (await source.ReadAsync(new byte[1], cancellationToken) != 0)
            throw new ArgumentException($"The content is longer than the declared {length} bytes.");
    }
}

/// <summary>Indicates that reading the caller's stream failed, as opposed to a failure of the store.</summary>
internal sealed class UploadSourceException(ExceptionDispatchInfo reason) : Exception
{
    /// <summary>The original exception.</summary>
    public ExceptionDispatchInfo Reason => reason;
}
