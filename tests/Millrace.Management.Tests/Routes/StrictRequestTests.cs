using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Management.Callers;
using Millrace.Web.Operations;

namespace Millrace.Management.Tests.Routes;

/// <summary>Verifies that endpoints reject unknown parameters, unknown fields and unsupported methods.</summary>
public sealed partial class StrictRequestTests : IAsyncLifetime
{
    private ManagementServer _server = null!;

    public async ValueTask InitializeAsync() => _server = await ManagementServer.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public void Endpoints_OnlyDocsFeedAndHealthIgnoreUnknownParameters()
    {
        var lenient = Endpoints().Where(each => !IsStrict(each))
            .Select(each => "/" + each.RoutePattern.RawText!.Trim('/').Split('/')[0]).Distinct().Order();

        Assert.Equal(["/docs", "/feed", "/health"], lenient);
    }

    [Fact]
    public async Task Endpoints_WithAnUnknownParameter_Return400()
    {
        var (_, key, _) = await _server.CreateTenantAsync("a");

        foreach (var endpoint in Endpoints().Where(IsStrict))
        {
            var token = endpoint.Metadata.GetRequiredMetadata<AccessPolicy>().Of == CallerKind.Tenant
                ? key
                : ManagementServer.Owner;
            foreach (var verb in Verbs(endpoint).Where(verb => verb != "HEAD"))
            {
                var told = await _server.SendJsonAsync(new HttpMethod(verb), GetPath(endpoint) + "?colour=red", token);

                Assert.Equal((endpoint.DisplayName, 400), (endpoint.DisplayName, told.Status));
                Assert.Equal(("bad-field", "colour"), (told.Problem, told.Field("parameter")));
            }
        }
    }

    [Fact]
    public async Task Endpoints_WithAnUnsupportedMethodAndNoToken_ListAllowedMethods()
    {
        foreach (var endpoint in Endpoints().Where(each => Verbs(each).Count > 0))
        {
            using var answer = await _server.SendAsync(HttpMethod.Patch, GetPath(endpoint), token: null);

            Assert.Equal((endpoint.DisplayName, 405), (endpoint.DisplayName, (int)answer.StatusCode));
            Assert.Subset(answer.Content.Headers.Allow.ToHashSet(), Verbs(endpoint).ToHashSet());
            Assert.Equal("application/problem+json", answer.Content.Headers.ContentType?.MediaType);
        }
    }

    [Fact]
    public async Task Rotate_WithAMistypedOverlap_SuggestsTheNameAndRotatesNothing()
    {
        var (tenant, _, id) = await _server.CreateTenantAsync("a");
        var path = $"/admin/v1/tenants/{tenant}/keys";

        var mistyped = await _server.SendJsonAsync(HttpMethod.Post, $"{path}/{id}:rotate?overlap=0");
        var twice = await _server.SendJsonAsync(
            HttpMethod.Post, $"{path}/{id}:rotate?overlapSeconds=0&overlapSeconds=9");
        var inBody = await _server.SendJsonAsync(
            HttpMethod.Post, $"{path}/{id}:rotate", json: """{"overlapSeconds":0}""");

        Assert.Equal((400, 400, 400), (mistyped.Status, twice.Status, inBody.Status));
        Assert.Contains("Did you mean 'overlapSeconds'?", mistyped.Field("detail"), StringComparison.Ordinal);
        Assert.Contains("query parameters instead: overlapSeconds.", inBody.Field("detail"), StringComparison.Ordinal);
        Assert.Single((await _server.SendJsonAsync(HttpMethod.Get, path)).Json!["items"]!.AsArray());
        var empty = await _server.SendJsonAsync(HttpMethod.Post, $"{path}/{id}:rotate?OverlapSeconds=0", json: "{}");
        Assert.Equal(201, empty.Status);
    }

    [Theory]
    [InlineData("null")]
    [InlineData(" \r\n")]
    public async Task Suspend_WithANullOrBlankBody_Succeeds(string body)
    {
        var (tenant, _, _) = await _server.CreateTenantAsync("a");

        var told = await _server.SendJsonAsync(HttpMethod.Post, $"/admin/v1/tenants/{tenant}:suspend", json: body);

        Assert.InRange(told.Status, 200, 204);
    }

    [Theory]
    [InlineData("""{"name":"ci","scopes":["convert"],"expires":null}""", "expires", "expiresAt")]
    [InlineData("""{"name":"ci","scopes":["convert"],"Scopes":[]}""", "Scopes", "scopes")]
    public async Task Create_WithAnUnknownField_SuggestsTheNearestName(
        string body, string field, string meant)
    {
        var (_, key, _) = await _server.CreateTenantAsync("a");

        var told = await _server.SendJsonAsync(HttpMethod.Post, "/v1/account/keys", key, body);

        Assert.Equal((400, field), (told.Status, told.Field("parameter")));
        Assert.Contains($"Did you mean '{meant}'?", told.Field("detail"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Put_WithAnUnknownNestedField_SuggestsTheNearestSibling()
    {
        var (tenant, _, _) = await _server.CreateTenantAsync("a");

        var told = await _server.SendJsonAsync(
            HttpMethod.Put, $"/admin/v1/tenants/{tenant}",
            json: """{"name":"a","plan":"free","overrides":{"brust":5}}""", match: "\"1\"");

        Assert.Equal((400, "overrides.brust"), (told.Status, told.Field("parameter")));
        Assert.Contains("Did you mean 'overrides.burst'?", told.Field("detail"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/signing-pairs")]
    [InlineData("/endpoints")]
    [InlineData("/keys")]
    public async Task List_WithACursor_ContinuesAfterThePreviousPage(string list)
    {
        var (_, key, _) = await _server.CreateTenantAsync("a");
        var path = "/v1/account" + list;
        for (var number = 1; number <= 2; number++) await CreateItemAsync(path, key, number);

        var first = await _server.SendJsonAsync(HttpMethod.Get, path + "?limit=1", key);
        var rest = await _server.SendJsonAsync(HttpMethod.Get, $"{path}?after={first.Field("next")}", key);
        var all = await _server.SendJsonAsync(HttpMethod.Get, path, key);

        var together = first.Json!["items"]!.AsArray().Concat(rest.Json!["items"]!.AsArray());
        Assert.Single(first.Json["items"]!.AsArray());
        Assert.Equal(all.Json!["items"]!.AsArray().Select(each => each!.ToJsonString()),
            together.Select(each => each!.ToJsonString()));
    }

    private async Task CreateItemAsync(string path, string key, int number)
    {
        var told = path.EndsWith("endpoints", StringComparison.Ordinal)
            ? await _server.SendJsonAsync(
                HttpMethod.Put, $"{path}/e{number}", key, """{"url":"https://example.com/"}""")
            : await _server.SendJsonAsync(HttpMethod.Post, path, key, path.EndsWith("keys", StringComparison.Ordinal)
                ? """{"name":"ci","scopes":["convert"]}"""
                : null);
        Assert.InRange(told.Status, 200, 201);
    }

    private IEnumerable<RouteEndpoint> Endpoints() =>
        _server.App.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

    private static bool IsStrict(RouteEndpoint endpoint) =>
        endpoint.Metadata.GetRequiredMetadata<KnownQuery>().Names is not null;

    private static IReadOnlyList<string> Verbs(RouteEndpoint endpoint) =>
        endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? [];

    private static string GetPath(RouteEndpoint endpoint) => PathPart().Replace(endpoint.RoutePattern.RawText!, "none");

    [GeneratedRegex(@"\{[^}]+\}")]
    private static partial Regex PathPart();
}
