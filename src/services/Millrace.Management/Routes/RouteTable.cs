using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Millrace.Management.Callers;

namespace Millrace.Management.Routes;

/// <summary>
/// Where management's addresses are mapped: none without whom it serves and which query parameters it takes. What an
/// address does not take is refused here, for all of them.
/// </summary>
/// <param name="routes">Of the host.</param>
internal sealed class RouteTable(IEndpointRouteBuilder routes)
{
    /// <summary>Maps an address.</summary>
    /// <param name="verbs">HTTP methods; GET does not bring HEAD with it.</param>
    /// <param name="path">Begins with a slash.</param>
    /// <param name="access">Who may call it.</param>
    /// <param name="query">Which parameters it takes.</param>
    /// <param name="serve">Answers callers who may, when the query is as it should be.</param>
    public IEndpointConventionBuilder Map(
        IReadOnlyList<string> verbs, string path, AccessPolicy access, QueryNames query, RequestDelegate serve) =>
        routes.MapMethods(path, verbs, (RequestDelegate)(context => query.Check(context.Request.Query) is { } problem
            ? ProblemWriter.WriteAsync(context, problem)
            : serve(context))).WithMetadata(access, query);

    /// <summary>Maps what a package brings along, with a query of its own.</summary>
    public void MapForeign(AccessPolicy access, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map) =>
        map(routes).WithMetadata(access, QueryNames.Any);
}
