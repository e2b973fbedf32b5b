using System.ComponentModel;
using System.Text.Json.Serialization;
using Millrace.Core.Identity;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;
using Millrace.Management.Tenants;

namespace Millrace.Management.Discovery;

/// <summary>The endpoints that return the caller's identity and the public URLs of the service.</summary>
internal sealed class WhoAmIEndpoints(TenantRepository tenants, ExtrasRepository extras, PublicUrls urls)
{
    public void MapOperatorEndpoint(RouteTable routes) => new OperationMap(routes, "/admin/v1", WhoAmIJson.Default).Get(
        "/whoami", AccessPolicy.Operator(OperatorRole.Viewer), new("getOperatorIdentity", "Identify the operator")
        {
            ResponseType = WhoAmIJson.Default.OperatorIdentity,
        }, GetOperatorAsync);

    public void MapAccountEndpoint(RouteTable routes) =>
        new OperationMap(routes, TenantRoute.Account.Prefix, WhoAmIJson.Default).Get(
            "/whoami", AccessPolicy.AnyKey, new("getOwnIdentity", "Identify the API key and its tenant")
            {
                ResponseType = WhoAmIJson.Default.KeyIdentity,
            }, GetKeyAsync);

    private async Task<ApiResponse> GetOperatorAsync(ApiRequest call)
    {
        var (publicUrl, regions) = await urls.FindAsync(call.Http, []);
        var caller = call.Caller.Operator!;
        return ApiResponse.Json(
            new OperatorIdentity(caller.Name, caller.Role.Name(), regions) { PublicUrl = publicUrl },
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
        return ApiResponse.Json(identity with { PublicUrl = publicUrl }, WhoAmIJson.Default.KeyIdentity);
    }
}

/// <summary>The identity of an API key in a response.</summary>
internal sealed record KeyIdentity(
    [property: Description("Tenant ID.")] string Tenant,
    [property: Description("The tenant's display name.")] string Name,
    [property: Description("ID of the API key.")] string Key,
    [property: Description("Scopes of the API key.")] IReadOnlyList<string> Scopes,
    [property: Description("The active regions that may serve the tenant.")] IReadOnlyList<RegionUrl> Regions,
    [property: Description("Host names that serve the tenant's image URLs.")] IReadOnlyList<string> Hosts)
{
    [Description(RegionUrl.DefaultDescription)]
    public string? PublicUrl { get; init; }
}

/// <summary>The identity of an operator in a response.</summary>
internal sealed record OperatorIdentity(
    [property: Description("The operator's name in the audit log: token:NAME or oidc:SUBJECT.")] string Name,
    [property: Description("Role: viewer, operator or owner.")] string Role,
    [property: Description("The active regions.")] IReadOnlyList<RegionUrl> Regions)
{
    [Description(RegionUrl.DefaultDescription)]
    public string? PublicUrl { get; init; }
}

/// <summary>A region and its public URL in a response.</summary>
internal sealed record RegionUrl(
    [property: Description("Region name.")] string Name,
    [property: Description("URL of the region's edges, without a trailing slash.")] string PublicUrl)
{
    public const string DefaultDescription =
        "Base URL for images, conversions and jobs: that of the single server or of the first region. Omitted if none "
        + "is known.";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KeyIdentity))]
[JsonSerializable(typeof(OperatorIdentity))]
internal sealed partial class WhoAmIJson : JsonSerializerContext;
