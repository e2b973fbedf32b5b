using System.Net.WebSockets;
using System.Text;
using Millrace.Core.Retries;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;

namespace Millrace.Edge.Internal;

/// <summary>
/// A worker's WebSocket session, which carries the text messages defined by <see cref="SessionMessages"/>.
/// </summary>
internal sealed class WorkerSession(
    WebSocket socket, SessionUpgrade connection, Dispatcher dispatcher, Fleet fleet, InternalOptions options,
    TimeProvider time)
{
    private const double PaceChange = 0.05;

    private readonly byte[] _buffer = new byte[SessionMessages.LengthMax];

    /// <summary>Waits for the worker's hello message.</summary>
    /// <returns>The worker's identity, or null if the first message is not a valid hello message.</returns>
    public async Task<WorkerIdentity?> ReceiveHelloAsync(CancellationToken cancellationToken) =>
        await ReceiveAsync(cancellationToken) is { } text ? SessionMessages.ParseHello(text) : null;

    /// <summary>Aborts the session immediately.</summary>
    public void Abort() => socket.Abort();

    /// <summary>
    /// Welcomes the worker, then receives its messages and sends speed updates until the session ends. The worker must
    /// already be in the fleet, because it claims a ticket as soon as it is welcomed.
    /// </summary>
    /// <param name="worker">The instance ID from the hello message.</param>
    /// <param name="stopping">Signals that the edge is shutting down.</param>
    public async Task<SessionEnd> RunAsync(Guid worker, CancellationToken stopping)
    {
        using var silence = new PeerTimeout(options.PingInterval + options.PingTimeout, time);
        connection.Received += silence.Restart;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, silence.Token);
        var telling = Task.CompletedTask;
        try
        {
            await SendAsync(SessionMessages.FormatWelcome(time.GetUtcNow()), over.Token);
            telling = SendSpeedUpdatesAsync(worker, over.Token);
            return await ListenAsync(worker, over.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return SessionEnd.Orderly("The edge is shutting down.");
        }
        catch (Exception exception) when (exception is WebSocketException or OperationCanceledException or IOException)
        {
            return DescribeFailure(exception, silence);
        }
        finally
        {
            await over.CancelAsync();
            await telling;
            // Do not wait for the closing handshake. The worker detects the closed connection on its next read.
            socket.Abort();
        }
    }

    private static SessionEnd DescribeFailure(Exception exception, PeerTimeout silence)
    {
        if (silence.Token.IsCancellationRequested) return SessionEnd.Broken("The worker did not respond to pings.");
        // A healthy worker eventually disconnects from an edge that does not respond.
        return silence.WasStalled
            ? SessionEnd.Orderly("The connection was closed while this edge was paused or overloaded.")
            : SessionEnd.Broken(exception.Message);
    }

    private async Task<SessionEnd> ListenAsync(Guid worker, CancellationToken over)
    {
        while (await ReceiveAsync(over) is { } text)
        {
            if (SessionMessages.ParseStarted(text) is { } started) dispatcher.Started(started, worker);
            else if (SessionMessages.ParseLeft(text) is { } left) dispatcher.Left(left, worker);
            else return SessionEnd.Broken("The worker sent an unrecognized message.");
        }
        return socket.CloseStatus is null
            ? SessionEnd.Broken("The worker sent an oversized or non-text message.")
            : SessionEnd.Orderly("The worker closed the session.");
    }

    private async Task SendSpeedUpdatesAsync(Guid worker, CancellationToken over)
    {
        using var timer = new PeriodicTimer(options.PaceInterval, time);
        var sentRatio = 0d;
        try
        {
            while (await timer.WaitForNextTickAsync(over))
            {
                if (fleet.GetReportedRatio(worker) is not { } now || Math.Abs(now - sentRatio) < PaceChange) continue;
                await SendAsync(SessionMessages.FormatPace(now), over);
                sentRatio = now;
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or WebSocketException)
        {
            // The receive loop observes the same failure and handles it.
        }
    }

    private Task SendAsync(string text, CancellationToken cancellationToken) => socket.SendAsync(
        Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, endOfMessage: true, cancellationToken);

    /// <returns>The next message, or null if the session has closed or the message is too long or not text.</returns>
    private async Task<string?> ReceiveAsync(CancellationToken cancellationToken)
    {
        var length = 0;
        while (length < _buffer.Length)
        {
            var part = await socket.ReceiveAsync(_buffer.AsMemory(length), cancellationToken);
            if (part.MessageType != WebSocketMessageType.Text) return null;
            length += part.Count;
            if (part.EndOfMessage) return Encoding.UTF8.GetString(_buffer, 0, length);
        }
        return null;
    }
}

/// <summary>Describes how a session ended.</summary>
/// <param name="Reason">A one-sentence explanation for operators.</param>
/// <param name="IsOrderly">
/// Whether the worker closed the session or the edge caused its end, so that the worker does not count as lost.
/// </param>
internal readonly record struct SessionEnd(string Reason, bool IsOrderly)
{
    /// <summary>Creates the result of a graceful close.</summary>
    public static SessionEnd Orderly(string reason) => new(reason, true);

    /// <summary>Creates the result of a crash, timeout or protocol violation.</summary>
    public static SessionEnd Broken(string reason) => new(reason, false);
}
