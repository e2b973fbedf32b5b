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
    ServerDialects dialects, ImageUrlRules rules, IOptions<ImageServingOptions> options, JsonBody body,
    TimeProvider time)
{
    public const string WhoAmIPath = "/v1/account/whoami";
    public const string SignPath = "/v1/account/urls:sign";
    public const string ExplainPath = "/v1/account/urls:explain";

    private readonly UrlOwner _owner =
        new(rules.PathPrefix, options.Value.CreateSigningPolicy(isOpen: true), dialects.All);

    /// <summary>Maps the endpoints if API keys are disabled.</summary>
    public static void Map(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetService<ICallerSource>() is not OpenCallerSource) return;
        var endpoints = ActivatorUtilities.CreateInstance<OpenAccountEndpoints>(services);
        var account = routes.MapGroup("").Requires(KeyScopes.Account).IsStateless();

        // The operation IDs are those that the management service uses for the same paths.
        var identity = new Response(200, "Success.", typeof(OpenIdentity));
        account.Map("GET HEAD", WhoAmIPath, Describe("getOwnIdentity", "Identify the caller", identity), WhoAmIAsync);
        var json = InspectionJson.Default;
        var sign = Describe("signOwnUrl", "Sign an image URL", json.SignUrlRequest, json.SignedUrl);
        account.Map("POST", SignPath, sign, endpoints.SignAsync);
        var explain = Describe("explainOwnUrl", "Explain an image URL", json.ExplainUrlRequest, json.ExplainedUrl);
        account.Map("POST", ExplainPath, explain, endpoints.ExplainAsync);
    }

    private static Operation Describe(string name, string summary, Response response) =>
        new(name, summary, response) { Tag = "account", Problems = [ProblemKinds.BadParameter] };

    private static Operation Describe(string name, string summary, JsonTypeInfo request, JsonTypeInfo response) =>
        Describe(name, summary, Response.Success(response)) with
        {
            Body = document => Schemas.JsonRequest(document.AddSchema(request)),
        };

    private static Task WhoAmIAsync(HttpContext context)
    {
        var tenant = AuthenticatedCaller.From(context).Caller.Tenant;
        return ApiJson.SendAsync(context, new OpenIdentity(
            tenant, tenant, Open: true, KeyScopes.All.GetNames(), GetPublicUrl(context.Request), [], []));
    }

    private static string GetPublicUrl(HttpRequest request) => $"{request.Scheme}://{request.Host}{request.PathBase}";

    // Other servers can share the signing pair, so a signature grants more than the access to this server does.
    private static bool IsLocal(HttpContext context) => LocalClient.Matches(
        context.Request.Host.Host, context.Connection.RemoteIpAddress, context.Request.Headers.ContainsKey);

    private async Task SignAsync(HttpContext context)
    {
        if (await ReadAsync(context, InspectionJson.Default.SignUrlRequest) is not { } request) return;
        var tenant = AuthenticatedCaller.From(context).Caller.Tenant;
        var prefix = tenant == TenantHeader.Default ? null : tenant;
        var result = UrlSigner.Locate(request, _owner, GetPublicUrl(context.Request), out var error) is { } location
            ? UrlSigner.Sign(location with { Tenant = location.Tenant ?? prefix }, _owner)
            : new SigningResult.Invalid(error!);
        await (result switch
        {
            SigningResult.Done { Url.IsSigned: true } when !IsLocal(context) => RejectAsync(context,
                "With --open, URLs are signed only for requests from this machine to localhost or a loopback address."),
            SigningResult.Done done => SendAsync(context, done.Url, InspectionJson.Default.SignedUrl),
            SigningResult.Invalid invalid => RejectAsync(context, invalid.Reason),
            _ => throw new InvalidOperationException("A server without API keys accepts unsigned URLs."),
        });
    }

    private async Task ExplainAsync(HttpContext context)
    {
        if (await ReadAsync(context, InspectionJson.Default.ExplainUrlRequest) is not { } request) return;
        var location = UrlLocation.Split(request.Url, _owner.PathPrefix, GetPublicUrl(context.Request));
        UrlPart[] tenant = location.Tenant switch
        {
            null => [],
            var name when IdentityNames.IsValid(name) => [new("tenant", name)],
            _ => [new("tenant", "rejected: use 1 to 64 characters from a-z, 0-9 and '-'", Rejected: true)],
        };
        await SendAsync(
            context, UrlExplanation.Explain(location, _owner, time, tenant), InspectionJson.Default.ExplainedUrl);
    }

    // Returns null after responding with an error.
    private async Task<T?> ReadAsync<T>(HttpContext context, JsonTypeInfo<T> type)
        where T : class
    {
        var text = await body.ReadAsync(context, CancellationToken.None);
        var request = text.IsSuccess ? JsonBody.Reader.Parse(text.Value, type) : text.Error;
        if (!request.IsSuccess) await ProblemWriter.WriteAsync(context, request.Error);
        return request.Value;
    }

    private static Task RejectAsync(HttpContext context, string reason) =>
        ProblemWriter.WriteAsync(context, new Problem(ProblemKinds.BadParameter, reason));

    private static Task SendAsync<T>(HttpContext context, T value, JsonTypeInfo<T> type) =>
        ApiJson.SendAsync(context, value, type: type);

    private sealed record OpenIdentity(
        [property: Description("The tenant that the Millrace-Tenant header selects.")] string Tenant,
        [property: Description("Equal to 'tenant'.")] string Name,
        [property: Description("True, because the server runs without API keys.")] bool Open,
        [property: Description("All scopes.")] IReadOnlyList<string> Scopes,
        [property: Description("The base URL of this server.")] string PublicUrl,
        [property: Description("Always empty.")] IReadOnlyList<RegionUrl> Regions,
        [property: Description("Always empty.")] IReadOnlyList<string> Hosts);
}
