using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Access;

/// <summary>
/// Middleware that requires a session for every route that does not allow anonymous access, and limits the number of
/// circuits.
/// </summary>
internal sealed class SessionGate(
    RequestDelegate next, ConsoleEnvironment environment, ConsoleOptions options, IHostApplicationLifetime lifetime)
{
    // Operators have their own slots, so that tenants cannot lock them out.
    private readonly PartitionedRateLimiter<Visitor> _slots = Limit(IsOperator, options.ConnectionsMax, lifetime);

    private readonly PartitionedRateLimiter<Visitor> _ownerSlots = Limit(
        visitor => (IsOperator(visitor), visitor.User?.ToString()),
        environment.IsOpen ? options.ConnectionsMax : options.ConnectionsMax / 10, lifetime);

    public Task InvokeAsync(HttpContext context)
    {
        var visitor = new Visitor(ConsoleUser.From(context.User), ClientInfo.From(context));
        context.User = visitor;
        var path = context.Request.Path;
        if (path.Value is "" or "/") return RedirectToHome(context.Request, visitor).ExecuteAsync(context);
        if (context.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null) return next(context);
        if (visitor.User is null && !environment.IsOpen) return Challenge(context.Request).ExecuteAsync(context);
        return path.StartsWithSegments(SiteMap.CircuitPath) ? ConnectAsync(context, visitor) : next(context);
    }

    private IResult RedirectToHome(HttpRequest request, Visitor visitor) => Results.Redirect(
        $"{request.PathBase}/" + (visitor.User is null && !environment.IsOpen
            ? SiteMap.GetSignInUrl("")
            : SiteMap.GetHome(isOperator: !environment.IsOpen && IsOperator(visitor))));

    private static IResult Challenge(HttpRequest request) =>
        SiteMap.IsForwarded(request.Path) || request.Path.StartsWithSegments(SiteMap.CircuitPath)
            ? Results.Problem("The session has ended. Sign in again.", statusCode: StatusCodes.Status401Unauthorized)
            : Results.Redirect(
                $"{request.PathBase}/{SiteMap.GetSignInUrl(request.Path.ToUriComponent()[1..] + request.QueryString)}");

    private async Task ConnectAsync(HttpContext context, Visitor visitor)
    {
        // Only WebSockets are supported. The transports that need negotiation would also need sticky sessions.
        if (context.Request.Path.StartsWithSegments(SiteMap.CircuitPath + "/negotiate"))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }
        using var ownerSlot = _ownerSlots.AttemptAcquire(visitor);
        using var slot = _slots.AttemptAcquire(visitor);
        if (lifetime.ApplicationStopping.IsCancellationRequested || !ownerSlot.IsAcquired || !slot.IsAcquired)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }
        await next(context);
    }

    // A tenant can create any number of keys, so its keys share one quota.
    private static bool IsOperator(Visitor visitor) => visitor.User?.Operator is not null;

    private static PartitionedRateLimiter<Visitor> Limit<TKey>(
        Func<Visitor, TKey> getKey, int circuitsMax, IHostApplicationLifetime lifetime)
        where TKey : notnull
    {
        var limiter = PartitionedRateLimiter.Create<Visitor, TKey>(visitor =>
            RateLimitPartition.GetConcurrencyLimiter(getKey(visitor), _ => new() { PermitLimit = circuitsMax }));
        lifetime.ApplicationStopped.Register(limiter.Dispose);
        return limiter;
    }
}
