using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Millrace.Web;

/// <summary>
/// Route metadata that specifies who may call the route. Each service enforces the policy in its own middleware.
/// </summary>
public interface IAccessPolicy;

/// <summary>
/// Middleware that denies access to a route that has neither an <see cref="IAccessPolicy"/> nor <c>AllowAnonymous</c>.
/// The ASP.NET Core fallback policy is not used because it also denies requests without a route, such as image URLs and
/// requests that should return 404 or 405.
/// </summary>
internal static class DefaultDeny
{
    public static Task HandleAsync(HttpContext context, RequestDelegate next) =>
        context.GetEndpoint() is RouteEndpoint route && route.Metadata.GetMetadata<IAccessPolicy>() is null
            && route.Metadata.GetMetadata<IAllowAnonymous>() is null
            ? throw new InvalidOperationException($"{route.DisplayName} is mapped without an access policy.")
            : next(context);
}
