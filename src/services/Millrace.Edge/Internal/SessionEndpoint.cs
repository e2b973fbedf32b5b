using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Health;

namespace Millrace.Edge.Internal;

/// <summary>
/// <c>GET /internal/v1/session</c>: a worker's WebSocket. The worker is lost when it ends, whichever way; pings find
/// one that is silent.
/// </summary>
internal sealed partial class SessionEndpoint(
    Dispatcher open, Fleet fleet, IOptions<InternalOptions> options, TimeProvider time,
    ILogger<SessionEndpoint> log,
    WorkerStores? stores = null)
{
    /// <summary>Serves one session to its end.</summary>
    /// <param name="context">Of the request.</param>
    /// <param name="stopping">This edge stops: the session is closed in order.</param>
    public async Task HandleAsync(HttpContext context, CancellationToken stopping)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        var session = new WorkerSession(socket, open, fleet, options.Value, time);
        if (await session.HelloAsync(context.RequestAborted) is not { } worker)
        {
            LogNoHello(context.Connection.RemoteIpAddress?.ToString() ?? "");
            return;
        }
        var store = context.Request.Headers[HandoverWire.Store].FirstOrDefault();
        if (stores is not null) Tell(stores, worker.Name, store);
        await ServeAsync(session, worker with { Store = store }, stopping);
    }

    private void Tell(WorkerStores stores, string worker, string? store)
    {
        if (store is null) LogUntoldStore(worker);
        else if (stores.IsOther(store)) LogOtherStore(worker);
    }

    private async Task ServeAsync(WorkerSession session, WorkerIdentity worker, CancellationToken stopping)
    {
        var member = fleet.Join(worker, session.Abort);
        LogJoined(worker.Name, worker.Instance, worker.Kernels, worker.Build);
        var end = SessionEnd.Broken("It broke.");
        try
        {
            end = await session.RunAsync(worker.Instance, stopping);
        }
        finally
        {
            // Another session of the same instance has the worker's claims from now on.
            if (fleet.Leave(member)) await open.WorkerLeftAsync(worker, end.IsOrderly);
        }
        LogLeft(worker.Name, worker.Instance, end.Reason);
    }

    [LoggerMessage(3041, LogLevel.Warning, "{Peer} opened a session and said no hello.")]
    private partial void LogNoHello(string peer);

    [LoggerMessage(3042, LogLevel.Information, "Worker {Worker} ({Instance}) is here: {Kernels} kernels, {Build}.")]
    private partial void LogJoined(string worker, Guid instance, int kernels, string build);

    [LoggerMessage(3046, LogLevel.Error,
        "Worker {Worker} has another object store than this edge, or none: it ends no durable job of this edge. Give "
        + "both the same settings under Storage.")]
    private partial void LogOtherStore(string worker);

    [LoggerMessage(3047, LogLevel.Warning,
        "Worker {Worker} is of an older build and does not say which object store it has: see that it is this edge's.")]
    private partial void LogUntoldStore(string worker);

    [LoggerMessage(3043, LogLevel.Information, "The session of worker {Worker} ({Instance}) has ended: {Reason}")]
    private partial void LogLeft(string worker, Guid instance, string reason);
}
