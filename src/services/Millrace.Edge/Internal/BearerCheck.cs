using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Millrace.Edge.Internal;

/// <summary>
/// Middleware that requires the cluster secret as a bearer token. Other requests receive 401 and are logged at most
/// once per minute.
/// </summary>
internal sealed partial class BearerCheck(AcceptedSecrets secrets, TimeProvider time, ILogger<BearerCheck> log)
{
    private const string Scheme = "Bearer ";
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private long? _loggedAt;
    private int _suppressed;

    /// <summary>Passes an authenticated request to the next middleware, and rejects any other request.</summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (IsAuthorized(context.Request.Headers.Authorization.ToString())) return next(context);
        LogRejection(context.Connection.RemoteIpAddress?.ToString() ?? "");
        context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        context.Response.Headers.WWWAuthenticate = Scheme.TrimEnd();
        context.Response.Headers.Connection = "close";
        return Task.CompletedTask;
    }

    private bool IsAuthorized(string header) =>
        header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && secrets.Contains(header[Scheme.Length..]);

    private void LogRejection(string peer)
    {
        int suppressed;
        lock (_lock)
        {
            if (_loggedAt is { } at && time.GetElapsedTime(at) < LogInterval)
            {
                _suppressed++;
                return;
            }
            (_loggedAt, suppressed, _suppressed) = (time.GetTimestamp(), _suppressed, 0);
        }
        LogWrong(peer, suppressed);
    }

    [LoggerMessage(3040, LogLevel.Warning,
        "Rejected a request from {Peer} to the internal listener because the cluster secret was missing or incorrect. "
        + "{Untold} similar messages were suppressed.")]
    private partial void LogWrong(string peer, int untold);
}
