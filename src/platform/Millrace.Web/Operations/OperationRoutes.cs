using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Millrace.Web.Operations;

/// <summary>Maps the operations of an API.</summary>
public static class OperationRoutes
{
    /// <summary>Maps an operation. The caller must add its access policy.</summary>
    /// <param name="methods">The documented method, and optionally HEAD after a space.</param>
    public static IEndpointConventionBuilder Map(
        this IEndpointRouteBuilder routes, string methods, string pattern, Operation operation, RequestDelegate handle)
    {
        var route = routes.MapMethods(pattern, methods.Split(' '), handle).WithMetadata(operation);
        return operation.ValidatesOwnQuery ? route.ValidatesOwnQuery() : route.AcceptsQuery([.. operation.QueryNames]);
    }
}
