using System.ComponentModel;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Api;
using Millrace.Core.Identity;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Urls;
using Millrace.Urls.Inspection;
using Millrace.Web.OpenApi;

namespace Millrace.Edge.Api.Account;

/// <summary>
/// The account endpoints of a server without API keys, which identify the caller and sign and explain the server's own
/// URLs. With API keys, the management service provides the same endpoints for each tenant.
/// </summary>
internal sealed class OpenAccountEndpoints(
    ServerDialects dialects, ImageUrlRules rules, IOptions<ImageServingOptions> options, TimeProvider time)
{
    public const string WhoAmIPath = "/v1/account/whoami";
    public const string SignPath = "/v1/account/urls:sign";
    public const string ExplainPath = "/v1/account/urls:explain";

    private static readonly Problem NotLocal = new(
        ProblemKinds.BadParameter,
        "With --open, URLs are signed only for requests from this machine to localhost or a loopback address.");

    private readonly UrlOwner _owner =
        new(rules.PathPrefix, options.Value.CreateSigningPolicy(isOpen: true), dialects.All) { IsOpen = true };

    /// <summary>Maps the endpoints if API keys are disabled.</summary>
    public static void Map(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetService<ICallerSource>() is not OpenCallerSource) return;
        var endpoints = ActivatorUtilities.CreateInstance<OpenAccountEndpoints>(services);
        var account = routes.MapGroup("").Requires(KeyScopes.Account).IsStateless();

        // The operation IDs are those that the management service uses for the same paths.
        var identity = new Response(200, "Success.", typeof(OpenIdentity));
        account.Map("GET HEAD", WhoAmIPath, Describe("getOwnIdentity", "Identify the caller", identity), WhoAmIAsync);
        var body = services.GetRequiredService<JsonBody>();
        var json = InspectionJson.Default;
        var sign = Describe("signOwnUrl", "Sign an image URL", json.SignUrlRequest, json.SignedUrl);
        account.Map("POST", SignPath, sign, body.Bind(json.SignUrlRequest, endpoints.SignAsync));
        var explain = Describe("explainOwnUrl", "Explain an image URL", json.ExplainUrlRequest, json.ExplainedUrl);
        account.Map("POST", ExplainPath, explain, body.Bind(json.ExplainUrlRequest, endpoints.ExplainAsync));
    }

    private static Operation Describe(string name, string summary, Response response) =>
        new(name, summary, response) { Tag = "account", Problems = [ProblemKinds.BadParameter] };

    private static Operation Describe(string name, string summary, JsonTypeInfo request, JsonTypeInfo response) =>
        Describe(name, summary, Response.Success(response)) with
        {
            Body = document => Schemas.JsonRequest(document.AddSchema(request)),
        };

    private static Task<ApiResponse> WhoAmIAsync(ApiRequest call) => Task.FromResult(ApiResponse.Json(new OpenIdentity(
        call.Tenant, call.Tenant, Open: true, KeyScopes.All.GetNames(), GetPublicUrl(call.Http), [], [])));

    private static string GetPublicUrl(HttpRequest request) => $"{request.Scheme}://{request.Host}{request.PathBase}";

    // Other servers can share the signing pair, so a signature grants more than the access to this server does.
    private static bool IsLocal(HttpContext context) => LocalClient.Matches(
        context.Request.Host.Host, context.Connection.RemoteIpAddress, context.Request.Headers.ContainsKey);

    private Task<ApiResponse> SignAsync(ApiRequest call, SignUrlRequest request)
    {
        var prefix = call.Tenant == TenantHeader.Default ? null : call.Tenant;
        var result = UrlSigner.Locate(request, _owner, GetPublicUrl(call.Http), out var error) is { } location
            ? UrlSigner.Sign(location with { Tenant = location.Tenant ?? prefix }, _owner)
            : new SigningResult.Invalid(error!);
        return Task.FromResult(result switch
        {
            SigningResult.Done { Url.IsSigned: true } when !IsLocal(call.Context) => NotLocal,
            SigningResult.Done done => ApiResponse.Json(done.Url, InspectionJson.Default.SignedUrl),
            SigningResult.Invalid invalid => new Problem(ProblemKinds.BadParameter, invalid.Reason),
            _ => throw new InvalidOperationException("A server without API keys accepts unsigned URLs."),
        });
    }

    private Task<ApiResponse> ExplainAsync(ApiRequest call, ExplainUrlRequest request)
    {
        var location = UrlLocation.Split(request.Url, _owner.PathPrefix, GetPublicUrl(call.Http));
        UrlPart[] tenant = location.Tenant switch
        {
            null => [],
            var name when IdentityNames.IsValid(name) => [new("tenant", name)],
            _ => [new("tenant", "rejected: use 1 to 64 characters from a-z, 0-9 and '-'", Rejected: true)],
        };
        var explained = UrlExplanation.Explain(location, _owner, time, tenant);
        return Task.FromResult(ApiResponse.Json(explained, InspectionJson.Default.ExplainedUrl));
    }

    private sealed record OpenIdentity(
        [property: Description("The tenant that the Millrace-Tenant header selects.")] string Tenant,
        [property: Description("Equal to 'tenant'.")] string Name,
        [property: Description("True, because the server runs without API keys.")] bool Open,
        [property: Description("All scopes.")] IReadOnlyList<string> Scopes,
        [property: Description("The base URL of this server.")] string PublicUrl,
        [property: Description("Always empty.")] IReadOnlyList<RegionUrl> Regions,
        [property: Description("Always empty.")] IReadOnlyList<string> Hosts);
}
