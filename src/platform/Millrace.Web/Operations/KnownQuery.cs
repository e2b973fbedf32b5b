using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Millrace.Web.Operations;

/// <summary>
/// Endpoint metadata that lists the accepted query parameters. Other parameters are rejected before the endpoint runs,
/// so that they are not silently ignored.
/// </summary>
/// <param name="Names">
/// The case-insensitive parameter names, or null if the endpoint validates its own query or ignores unknown parameters.
/// </param>
public sealed record KnownQuery(IReadOnlyList<string>? Names)
{
    // Rejects unknown parameters, and repeated parameters because neither value would be used.
    internal Problem? Check(HttpRequest request, ProblemKind kind)
    {
        if (Names is null) return null;
        foreach (var (name, values) in request.Query)
        {
            if (!Names.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                var mayHaveBody = !HttpMethods.IsGet(request.Method);
                return kind.ForUnknown("query parameter", name, Names) with { ClosesConnection = mayHaveBody };
            }
            if (values.Count > 1) return kind.ForInvalid(name, "the parameter is repeated", "a single value");
        }
        return null;
    }
}

/// <summary>Extension methods for declaring the query parameters that an endpoint accepts.</summary>
public static class KnownQueries
{
    /// <summary>Creates a group whose endpoints accept no query parameters unless they declare them.</summary>
    /// <param name="kind">The service's error for an invalid query.</param>
    public static RouteGroupBuilder MapStrictGroup(this IEndpointRouteBuilder routes, ProblemKind kind)
    {
        var group = routes.MapGroup("").AcceptsQuery();
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            var known = endpoint.Metadata.OfType<KnownQuery>().Last();
            var handle = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = context => known.Check(context.Request, kind) is { } problem
                ? ProblemWriter.WriteAsync(context, problem)
                : handle(context);
        });
        return group;
    }

    /// <summary>Declares the accepted query parameters, replacing any list inherited from the route group.</summary>
    public static TBuilder AcceptsQuery<TBuilder>(this TBuilder route, params string[] names)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(names));

    /// <summary>
    /// Declares that the endpoint ignores unknown parameters. Use this only if the callers are health probes, browsers,
    /// or other services, which may run a newer release during a rolling upgrade.
    /// </summary>
    public static TBuilder IgnoresUnknownQuery<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(Names: null));

    /// <summary>
    /// Declares that the endpoint validates its own query string, or is a page whose scripts read the query.
    /// </summary>
    public static TBuilder ValidatesOwnQuery<TBuilder>(this TBuilder route)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new KnownQuery(Names: null));
}
