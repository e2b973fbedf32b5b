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

    /// <summary>Maps an operation with a typed handler. The caller must add its access policy.</summary>
    public static IEndpointConventionBuilder Map(
        this IEndpointRouteBuilder routes, string methods, string pattern, Operation operation, ApiHandler handle) =>
        routes.Map(methods, pattern, operation, handle.ToRequestDelegate());

    /// <summary>Maps a route that is not in the OpenAPI document.</summary>
    public static IEndpointConventionBuilder Map(
        this IEndpointRouteBuilder routes, string method, string pattern, ApiHandler handle) =>
        routes.MapMethods(pattern, [method], handle.ToRequestDelegate());

    private static RequestDelegate ToRequestDelegate(this ApiHandler handle) => async context =>
    {
        var response = await handle(new ApiRequest(context));
        await response.WriteAsync(context);
    };
}
