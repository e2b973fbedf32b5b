using System.Text.Json.Serialization;
using Millrace.Core.Identity;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Routes;
using Millrace.Management.Tenants;

namespace Millrace.Management.Discovery;

/// <summary>The endpoints that return the caller's identity and the public URLs of the service.</summary>
internal sealed class WhoAmIEndpoints(
    TenantRepository tenants, ExtrasRepository extras, PublicUrls urls, SiteTenant site)
{
    public void MapOperatorEndpoint(RouteTable routes) => new OperationMap(routes, "/admin/v1", WhoAmIJson.Default).Get(
        "/whoami", AccessPolicy.Operator(OperatorRole.Viewer), new("getOperatorIdentity", "Identify the operator")
        {
            Responses = [Response.Success(WhoAmIJson.Default.OperatorIdentity)],
        }, GetOperatorAsync);

    public void MapAccountEndpoint(RouteTable routes) =>
        new OperationMap(routes, TenantRoute.Account.Prefix, WhoAmIJson.Default).Get(
            "/whoami", AccessPolicy.AnyKey, new("getOwnIdentity", "Identify the API key and its tenant")
            {
                Responses = [Response.Success(WhoAmIJson.Default.KeyIdentity)],
            }, GetKeyAsync);

    private async Task<ApiResponse> GetOperatorAsync(ApiRequest call)
    {
        var (publicUrl, regions) = await urls.FindAsync(call.Http, []);
        var caller = call.Caller.Operator!;
        var identity = new OperatorIdentity(caller.Name, caller.Role.Name(), regions);
        return ApiResponse.Json(
            identity with { PublicUrl = publicUrl, DisplayName = caller.DisplayName },
            WhoAmIJson.Default.OperatorIdentity);
    }

    private async Task<ApiResponse> GetKeyAsync(ApiRequest call)
    {
        var tenant = await tenants.FindAsync(call.Tenant, call.RequestAborted);
        var settings = await extras.FindAsync(call.Tenant, call.RequestAborted);
        if ((tenant.Error ?? settings.Error) is { } error) return ManagementErrors.ToProblem(error);
        var (publicUrl, regions) = await urls.FindAsync(call.Http, tenant.Value!.Regions);
        var key = call.Caller.Key!;
        var identity = new KeyIdentity(
            call.Tenant, tenant.Value.Name, key.Id, key.Scopes.GetNames(), regions, settings.Value!.Hosts);
        return ApiResponse.Json(
            identity with { PublicUrl = publicUrl, Site = call.Tenant == site.Id ? true : null },
            WhoAmIJson.Default.KeyIdentity);
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KeyIdentity))]
[JsonSerializable(typeof(OperatorIdentity))]
internal sealed partial class WhoAmIJson : JsonSerializerContext;
