using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Serving;

/// <summary>
/// Endpoint metadata that lists the accepted query parameters. Other parameters are rejected before the endpoint runs,
/// so that they are not silently ignored.
/// </summary>
/// <param name="Names">
/// The case-insensitive parameter names, or null if the endpoint validates its own query or ignores unknown parameters.
/// </param>
internal sealed record KnownQuery(IReadOnlyList<string>? Names)
{
    /// <summary>Passes the request to the next middleware, or rejects it if the query string is invalid.</summary>
    public static Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var known = context.GetEndpoint()?.Metadata.GetMetadata<KnownQuery>();
        return known?.Names is { } names && Check(context.Request, names) is { } problem
            ? ProblemWriter.WriteAsync(context, problem)
            : next(context);
    }

    // Rejects unknown parameters, and repeated parameters because neither value would be used.
    private static Problem? Check(HttpRequest request, IReadOnlyList<string> names)
    {
        foreach (var (name, values) in request.Query)
        {
            if (!names.Contains(name, StringComparer.OrdinalIgnoreCase))
                return UnknownName.InQuery(name, names) with { ClosesConnection = !HttpMethods.IsGet(request.Method) };
            if (values.Count > 1)
                return Problem.Create(ProblemKinds.BadParameter) with { Parameter = name, Allowed = "a single value" };
        }
        return null;
    }
}

/// <summary>Extension methods for declaring the query parameters that an endpoint accepts.</summary>
internal static class KnownQueries
{
    /// <summary>Declares the accepted query parameters, replacing any list inherited from the route group.</summary>
    public static TBuilder AcceptsQuery<TBuilder>(this TBuilder route, params string[] names)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(names));

    /// <summary>
    /// Declares that the endpoint ignores unknown parameters. Use this only for worker endpoints, so that newer workers
    /// keep working during a rolling upgrade.
    /// </summary>
    public static TBuilder IgnoresUnknownQuery<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(Names: null));

    /// <summary>
    /// Declares that the endpoint validates its own query string, or is a page whose scripts read the query.
    /// </summary>
    public static TBuilder ValidatesOwnQuery<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(Names: null));
}
