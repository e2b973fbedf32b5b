using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Millrace.Web;

/// <summary>Route metadata that says who may call the route. The service's own middleware enforces it.</summary>
public interface IAccessPolicy;

/// <summary>
/// Denies a route that has neither an <see cref="IAccessPolicy"/> nor <c>AllowAnonymous</c>. ASP.NET Core's fallback
/// policy would also deny requests without a route: 404, 405 and pictures by URL.
/// </summary>
internal static class DefaultDeny
{
    public static Task HandleAsync(HttpContext context, RequestDelegate next) =>
        context.GetEndpoint() is RouteEndpoint route && route.Metadata.GetMetadata<IAccessPolicy>() is null
            && route.Metadata.GetMetadata<IAllowAnonymous>() is null
            ? throw new InvalidOperationException($"{route.DisplayName} is mapped without an access policy.")
            : next(context);
}
