using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Management.Callers;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Routes;

/// <summary>Maps operations under a common path prefix.</summary>
/// <param name="prefix">The path prefix, starting with a slash.</param>
/// <param name="json">The serializer context for request bodies. Must be configured to reject unknown fields.</param>
internal sealed class OperationMap(RouteTable routes, string prefix, JsonSerializerContext json)
{
    /// <summary>Maps a GET operation. HTTP requires HEAD support wherever GET is supported.</summary>
    public void Get(string path, AccessPolicy access, Operation operation, ApiHandler handle) =>
        Map("GET HEAD", path, access, operation, handle);

    /// <summary>Maps a DELETE operation.</summary>
    public void Delete(string path, AccessPolicy access, Operation operation, ApiHandler handle) =>
        MapBodiless(HttpMethods.Delete, path, access, operation, handle);

    /// <summary>Maps a POST operation without a request body.</summary>
    public void Post(string path, AccessPolicy access, Operation operation, ApiHandler handle) =>
        MapBodiless(HttpMethods.Post, path, access, operation, handle);

    /// <summary>Maps a POST operation with a JSON request body.</summary>
    public void Post<TBody>(string path, AccessPolicy access, Operation operation, ApiHandler<TBody> handle)
        where TBody : notnull => MapWithBody(HttpMethods.Post, path, access, operation, handle);

    /// <summary>Maps a PUT operation with a JSON request body.</summary>
    public void Put<TBody>(string path, AccessPolicy access, Operation operation, ApiHandler<TBody> handle)
        where TBody : notnull => MapWithBody(HttpMethods.Put, path, access, operation, handle);

    private void MapBodiless(string verb, string path, AccessPolicy access, Operation operation, ApiHandler handle) =>
        Map(verb, path, access, operation, async call =>
            await JsonBody.RequireEmptyAsync(call.Context, [.. operation.QueryNames]) is { } problem
                ? problem
                : await handle(call));

    private void MapWithBody<TBody>(
        string verb, string path, AccessPolicy access, Operation operation, ApiHandler<TBody> handle)
        where TBody : notnull
    {
        var type = (JsonTypeInfo<TBody>)json.GetTypeInfo(typeof(TBody))!;
        if (type.Options.UnmappedMemberHandling != JsonUnmappedMemberHandling.Disallow)
            throw new InvalidOperationException($"{json.GetType().Name} must be configured to reject unknown fields.");
        operation = operation with { Body = document => Schemas.JsonRequest(document.AddSchema(type)) };
        Map(verb, path, access, operation, async call =>
        {
            var body = await JsonBody.ReadAsync(call.Context, type);
            return body.IsSuccess ? await handle(call, body.Value) : body.Error;
        });
    }

    private void Map(string methods, string path, AccessPolicy access, Operation operation, ApiHandler handle)
    {
        var complete = OperationDefaults.Apply(operation, prefix + path, access);
        routes.Map(methods, prefix + path, access, complete, async call =>
            await ResolveTenantAsync(call.Context) is { } problem ? problem : await handle(call));
    }

    // Replaces a tenant name in the route with the tenant's ID, so that handlers see only IDs.
    private static async Task<Problem?> ResolveTenantAsync(HttpContext context)
    {
        if (context.Request.RouteValues["tenant"] is not string text) return null;
        var id = await context.RequestServices.GetRequiredService<TenantNames>()
            .ResolveAsync(text, context.RequestAborted);
        context.Request.RouteValues["tenant"] = id.Value;
        return id.IsSuccess ? null : ManagementErrors.ToProblem(id.Error);
    }
}
