using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Millrace.Core.WorkerProtocol;

namespace Millrace.Edge.Internal;

/// <summary>Makes the WebSocket middleware use a <see cref="SessionStream"/>.</summary>
internal sealed class SessionUpgrade(IHttpUpgradeFeature server) : IHttpUpgradeFeature
{
    /// <summary>Raised whenever data arrives from the worker.</summary>
    public event Action? Received;

    public bool IsUpgradableRequest => true;

    /// <summary>Middleware that adds this feature to upgrade requests. Must precede the WebSocket middleware.</summary>
    public static Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true } original)
        {
            var upgrade = new SessionUpgrade(original);
            context.Features.Set<IHttpUpgradeFeature>(upgrade);
            context.Features.Set(upgrade);
        }
        return next(context);
    }

    public async Task<Stream> UpgradeAsync() =>
        new SessionStream(await server.UpgradeAsync(), () => Received?.Invoke());
}
