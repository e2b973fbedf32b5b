using Microsoft.AspNetCore.Http;

namespace Millrace.Web.Operations;

/// <summary>Handles a request. The route writes the response or the error that the handler returns.</summary>
public delegate Task<ApiResponse> ApiHandler(ApiRequest call);

/// <summary>Handles a request whose JSON body the route has read.</summary>
public delegate Task<ApiResponse> ApiHandler<in TBody>(ApiRequest call, TBody body);

/// <summary>A request to a JSON API. Each service extends it with its own kind of caller.</summary>
public sealed class ApiRequest(HttpContext context)
{
    public HttpContext Context => context;

    public HttpRequest Http => context.Request;

    /// <summary>Canceled when the client disconnects.</summary>
    public CancellationToken RequestAborted => context.RequestAborted;

    /// <summary>Returns a required route parameter.</summary>
    public string GetRouteValue(string name) => (string)context.Request.RouteValues[name]!;

    /// <summary>Returns a query parameter, or null if it is missing or repeated.</summary>
    public string? GetQueryValue(string name) => context.Request.Query[name] is [var value] ? value : null;

    /// <summary>Like <see cref="GetQueryValue"/>, but also returns null for an empty value.</summary>
    public string? GetNonEmptyQueryValue(string name) => GetQueryValue(name) is { Length: > 0 } value ? value : null;
}
