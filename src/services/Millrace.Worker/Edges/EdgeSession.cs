using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using Millrace.Core.Retries;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Worker.Edges;

/// <summary>
/// A WebSocket session with one edge. The edge considers this worker alive while the session is open. The session ends
/// when the edge stays silent, closes the socket, or sends no tickets within the idle timeout. Thread-safe.
/// </summary>
internal sealed class EdgeSession : IAsyncDisposable
{
    private const int MessageBytesMax = 4 * SessionMessages.LengthMax;

    /// <summary>
    /// A silent session stays open for this many ping timeouts. The edge may only be stalled, and closing the session
    /// would make it repeat all of this worker's conversions.
    /// </summary>
    private const int SilentTimeoutsMax = 10;

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    private readonly ClientWebSocket _socket = new();
    private readonly SemaphoreSlim _sending = new(1, 1);
    private readonly byte[] _received = new byte[MessageBytesMax];
    private readonly EdgeLinkOptions _options;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _end;
    private readonly PeerTimeout _silence;
    private readonly HttpMessageInvoker _invoker;
    private volatile bool _ended;
    private Task _listening = Task.CompletedTask;

    private EdgeSession(EdgeConnector connector, EdgeLinkOptions options, TimeProvider time)
    {
        _options = options;
        _time = time;
        _end = new CancellationTokenSource(options.IdleTimeout, time);
        _silence = new PeerTimeout(options.PingInterval + (SilentTimeoutsMax * options.PingTimeout), time);
        _invoker = connector.CreateSessionInvoker(_silence.Restart);
    }

    /// <summary>Whether the session is open, as far as this worker knows.</summary>
    public bool IsOpen => !_ended;

    /// <summary>Whether the session is open and no response to a ping is overdue.</summary>
    public bool IsResponsive => IsOpen && _silence.Elapsed < _options.PingInterval + _options.PingTimeout;

    /// <summary>The edge's current time as reported in its welcome message.</summary>
    public DateTimeOffset EdgeTimeAtWelcome { get; private set; }

    /// <summary>Opens a session by connecting, sending the hello message and waiting for the welcome message.</summary>
    /// <param name="self">The worker identity sent in the hello message.</param>
    /// <param name="onPace">
    /// Called with each relative slowness value that the edge reports, and once with null when the session ends.
    /// </param>
    /// <exception cref="IOException">
    /// The edge is unreachable, rejects the secret or does not send a welcome message.
    /// </exception>
    public static async Task<EdgeSession> OpenAsync(
        Uri edge, WorkerIdentity self, EdgeConnector connector, EdgeLinkOptions options, Action<double?> onPace,
        TimeProvider time, CancellationToken cancellationToken)
    {
        var session = new EdgeSession(connector, options, time);
        try
        {
            await session.ConnectAsync(edge, connector, cancellationToken);
            await session.HandshakeAsync(self, cancellationToken);
        }
        catch (Exception exception)
        {
            session.Abort();
            if (exception is WebSocketException or HttpRequestException) throw session.CreateOpenException(exception);
            throw;
        }
        session._listening = session.ListenAsync(onPace);
        return session;
    }

    /// <summary>Restarts the idle timeout because a ticket from this edge is in progress.</summary>
    public void ResetIdleTimeout()
    {
        if (!_ended) _end.CancelAfter(_options.IdleTimeout);
    }

    /// <summary>
    /// Sends a message and waits until the operating system has accepted it, so that the message is delivered even if
    /// this process crashes immediately afterwards. Does nothing if the session has ended.
    /// </summary>
    public async ValueTask SendAsync(string message)
    {
        try
        {
            var sending = SendAsync(message, CancellationToken.None);
            if (!await PeerTimeout.TryWaitAsync(sending, _options.PingTimeout, _time)) Abort();
        }
        catch (Exception exception) when (IsConnectionFailure(exception))
        {
            // The edge will detect the closed session and treat this worker as lost.
            _ended = true;
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var timeout = new CancellationTokenSource(CloseTimeout, _time);
        try
        {
            if (!_ended) await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, timeout.Token);
        }
        catch (Exception exception) when (IsConnectionFailure(exception))
        {
            // The graceful close failed, so the socket is aborted below.
        }
        await _end.CancelAsync();
        await _listening;
        _socket.Dispose();
    }

    private async Task ConnectAsync(Uri edge, EdgeConnector connector, CancellationToken cancellationToken)
    {
        _socket.Options.CollectHttpResponseDetails = true;
        _socket.Options.KeepAliveInterval = SessionStream.GetKeepAliveInterval(_options.PingInterval);
        _socket.Options.KeepAliveTimeout = SessionStream.KeepAliveTimeout;
        _socket.Options.SetRequestHeader("Authorization", connector.Secret.Authorization);
        var scheme = edge.Scheme == Uri.UriSchemeHttps ? Uri.UriSchemeWss : Uri.UriSchemeWs;
        var address = new UriBuilder(new Uri(edge, WorkerProtocolHttp.SessionPath)) { Scheme = scheme }.Uri;
        await _socket.ConnectAsync(address, _invoker, cancellationToken);
    }

    private async Task HandshakeAsync(WorkerIdentity self, CancellationToken cancellationToken)
    {
        await SendAsync(SessionMessages.FormatHello(self), cancellationToken);
        EdgeTimeAtWelcome = await ReceiveAsync(cancellationToken) is { } text
            && SessionMessages.ParseWelcome(text) is { } now
            ? now
            : throw new IOException("The edge did not send a valid handshake response.");
    }

    private async Task SendAsync(string message, CancellationToken cancellationToken)
    {
        await _sending.WaitAsync(cancellationToken);
        try
        {
            await _socket.SendAsync(
                Encoding.UTF8.GetBytes(message), WebSocketMessageType.Text, true, cancellationToken);
        }
        finally
        {
            _sending.Release();
        }
    }

    private async Task ListenAsync(Action<double?> onPace)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(_end.Token, _silence.Token);
        try
        {
            // Unknown messages from a newer edge are ignored.
            while (await ReceiveAsync(linked.Token) is { } text)
            {
                if (SessionMessages.ParsePace(text) is { } pace) onPace(pace);
            }
        }
        catch (Exception exception) when (IsConnectionFailure(exception))
        {
            // The connection was lost or a timeout elapsed.
        }
        Abort();
        onPace(null);
    }

    private void Abort()
    {
        _ended = true;
        _socket.Abort();
        _silence.Dispose();
        _invoker.Dispose();
    }

    /// <summary>
    /// Receives one text message. Returns null if the edge closed the session or sent a binary or oversized message.
    /// </summary>
    private async Task<string?> ReceiveAsync(CancellationToken cancellationToken)
    {
        for (var length = 0; length < _received.Length;)
        {
            var part = await _socket.ReceiveAsync(_received.AsMemory(length), cancellationToken);
            if (part.MessageType != WebSocketMessageType.Text) return null;
            length += part.Count;
            if (part.EndOfMessage) return Encoding.UTF8.GetString(_received, 0, length);
        }
        return null;
    }

    [SuppressMessage("Performance", "CA1822", Justification = "The method reads the socket's HTTP status code.")]
    private IOException CreateOpenException(Exception exception) =>
        _socket.HttpStatusCode == HttpStatusCode.Unauthorized
        ? new ClusterSecretRejectedException()
        : new IOException(
            $"A session with the edge could not be opened: {exception.GetBaseException().Message}", exception);

    private static bool IsConnectionFailure(Exception exception) =>
        exception is WebSocketException or IOException or OperationCanceledException or ObjectDisposedException
            or InvalidOperationException;
}

/// <summary>Thrown when an edge rejects this worker's cluster secret.</summary>
internal sealed class ClusterSecretRejectedException() : IOException("The edge rejected this worker's cluster secret.");
