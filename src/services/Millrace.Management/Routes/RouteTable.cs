using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Millrace.Management.Callers;
using Millrace.Management.Responses;

namespace Millrace.Management.Routes;

/// <summary>
/// Maps management endpoints. Every endpoint must declare an access policy, and rejects undeclared query parameters.
/// </summary>
internal sealed class RouteTable(IEndpointRouteBuilder host)
{
    private readonly RouteGroupBuilder _routes = host.MapStrictGroup(ProblemKinds.BadField);

    /// <summary>Maps an endpoint that is not in the OpenAPI document.</summary>
    public IEndpointConventionBuilder Map(string verb, string path, AccessPolicy access, RequestDelegate serve) =>
        _routes.MapMethods(path, [verb], serve).WithMetadata(access);

    /// <summary>Maps an operation of the OpenAPI document.</summary>
    public void Map(string methods, string path, AccessPolicy access, Operation operation, ApiHandler serve) =>
        _routes.Map(methods, path, operation, serve).WithMetadata(access);

    /// <summary>Maps endpoints from another library, without validating their query parameters.</summary>
    public void MapExternal(AccessPolicy access, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map) =>
        map(_routes).WithMetadata(access).IgnoresUnknownQuery();
}
