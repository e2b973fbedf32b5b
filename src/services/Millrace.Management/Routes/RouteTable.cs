using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Millrace.Management.Callers;

namespace Millrace.Management.Routes;

/// <summary>
/// Maps management endpoints. Every endpoint must declare an access policy and its query parameters, and this class
/// rejects undeclared parameters.
/// </summary>
internal sealed class RouteTable(IEndpointRouteBuilder routes)
{
    /// <summary>Maps an endpoint.</summary>
    /// <param name="verbs">The HTTP methods. GET does not imply HEAD.</param>
    /// <param name="path">The route pattern, starting with a slash.</param>
    /// <param name="serve">The handler, which runs after authorization and query validation.</param>
    public IEndpointConventionBuilder Map(
        IReadOnlyList<string> verbs, string path, AccessPolicy access, QueryNames query, RequestDelegate serve) =>
        routes.MapMethods(path, verbs, (RequestDelegate)(context => query.Check(context.Request.Query) is { } problem
            ? ProblemWriter.WriteAsync(context, problem)
            : serve(context))).WithMetadata(access, query);

    /// <summary>Maps endpoints from another library, without validating their query parameters.</summary>
    public void MapExternal(AccessPolicy access, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map) =>
        map(routes).WithMetadata(access, QueryNames.Any);
}
