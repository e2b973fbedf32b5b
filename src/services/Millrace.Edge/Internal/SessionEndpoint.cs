using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Retries;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;

namespace Millrace.Edge.Internal;

/// <summary>
/// Handles <c>GET /internal/v1/session</c>, a worker's WebSocket. The worker leaves the fleet when the session ends for
/// any reason. Pings detect an unresponsive worker.
/// </summary>
internal sealed partial class SessionEndpoint(
    Dispatcher open, Fleet fleet, IOptions<InternalOptions> options, TimeProvider time, ILogger<SessionEndpoint> log)
{
    /// <summary>Runs one session until it ends.</summary>
    /// <param name="stopping">Signals that the edge is shutting down, which ends the session gracefully.</param>
    public async Task HandleAsync(HttpContext context, CancellationToken stopping)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        var upgrade = context.Features.GetRequiredFeature<SessionUpgrade>();
        var session = new WorkerSession(socket, upgrade, open, fleet, options.Value, time);
        if (await ReceiveHelloAsync(session, context) is not { } worker) return;
        await ServeAsync(session, worker, stopping);
    }

    private async Task<WorkerIdentity?> ReceiveHelloAsync(WorkerSession session, HttpContext context)
    {
        var peer = context.Connection.RemoteIpAddress?.ToString() ?? "";
        using var timeout = new PeerTimeout(options.Value.HelloTimeout, time, context.RequestAborted);
        try
        {
            if (await session.ReceiveHelloAsync(timeout.Token) is { } worker) return worker;
            LogNoHello(peer);
        }
        catch (Exception exception) when (exception is OperationCanceledException or WebSocketException or IOException)
        {
            if (timeout.HasExpired) LogHelloTimeout(peer, options.Value.HelloTimeout.TotalSeconds);
            else LogHelloAbandoned(peer);
        }
        return null;
    }

    private async Task ServeAsync(WorkerSession session, WorkerIdentity worker, CancellationToken stopping)
    {
        var member = fleet.Join(worker, session.Abort);
        LogJoined(worker.Name, worker.Instance, worker.Kernels, worker.Build);
        var end = SessionEnd.Broken("The session failed unexpectedly.");
        try
        {
            end = await session.RunAsync(worker.Instance, stopping);
        }
        finally
        {
            // If a newer session from the same worker instance has replaced this one, that session keeps the claims.
            if (fleet.Leave(member)) await open.WorkerLeftAsync(worker, end.IsOrderly);
        }
        LogLeft(worker.Name, worker.Instance, end.Reason);
    }

    [LoggerMessage(3041, LogLevel.Warning, "{Peer} opened a worker session but did not send a valid handshake.")]
    private partial void LogNoHello(string peer);

    [LoggerMessage(3048, LogLevel.Warning,
        "The handshake of a worker session from {Peer} timed out after {Seconds} s.")]
    private partial void LogHelloTimeout(string peer, double seconds);

    [LoggerMessage(3049, LogLevel.Information,
        "{Peer} disconnected before the handshake of a worker session. This edge may have responded too late.")]
    private partial void LogHelloAbandoned(string peer);

    [LoggerMessage(
        3042, LogLevel.Information, "Worker {Worker} ({Instance}) connected with {Kernels} kernels, build {Build}.")]
    private partial void LogJoined(string worker, Guid instance, int kernels, string build);

    [LoggerMessage(3043, LogLevel.Information, "Worker {Worker} ({Instance}) disconnected: {Reason}")]
    private partial void LogLeft(string worker, Guid instance, string reason);
}
