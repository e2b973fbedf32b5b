namespace Millrace.Core.WorkerProtocol;

/// <summary>
/// The connection under a session's WebSocket. It reports all received data, including the pings and pongs that the
/// WebSocket hides, so that a <see cref="Retries.PeerTimeout"/> can replace the WebSocket's own ping timeout.
/// </summary>
public sealed class SessionStream(Stream connection, Action onReceived) : Stream
{
    /// <summary>A keep-alive timeout that never applies. A WebSocket without any timeout sends no pings.</summary>
    public static readonly TimeSpan KeepAliveTimeout = TimeSpan.FromDays(1);

    public override bool CanRead => connection.CanRead;

    public override bool CanWrite => connection.CanWrite;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>
    /// Returns the keep-alive interval with which a ping is sent within the given time. A WebSocket sends each ping up
    /// to a quarter of its interval late.
    /// </summary>
    public static TimeSpan GetKeepAliveInterval(TimeSpan pingInterval) => pingInterval / 1.25;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await connection.ReadAsync(buffer, cancellationToken);
        if (count > 0) onReceived();
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        connection.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => connection.FlushAsync(cancellationToken);

    public override void Flush() => connection.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) connection.Dispose();
        base.Dispose(disposing);
    }
}
