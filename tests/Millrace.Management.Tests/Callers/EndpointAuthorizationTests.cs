using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;
using Millrace.Management.Callers;
using Millrace.Management.Operators;

namespace Millrace.Management.Tests.Callers;

/// <summary>Calls every mapped endpoint and HTTP method as every kind of unauthorized caller.</summary>
public sealed partial class EndpointAuthorizationTests
{
    [Fact]
    public async Task Endpoints_AllDeclareAnAccessPolicy()
    {
        await using var server = await ManagementServer.StartAsync();

        var all = Endpoints(server).ToList();

        Assert.All(all, each => Assert.NotNull(each.AccessPolicy));
        Assert.True(all.Count(each => each.AccessPolicy!.Of == CallerKind.Operator) > 30);
        Assert.True(all.Count(each => each.AccessPolicy!.Of == CallerKind.Tenant) > 15);
        var everybodys = all.Where(each => each.AccessPolicy!.Of == CallerKind.Everybody)
            .Select(each => "/" + each.Route.Trim('/').Split('/')[0]).Distinct().Order();
        Assert.Equal(["/docs", "/health", "/openapi", "/v1"], everybodys);
        Assert.Equal(CallerKind.Everybody, all.Single(each => each.Route == "/v1/service").AccessPolicy!.Of);
    }

    [Fact]
    public async Task OperatorEndpoints_WithoutTheRequiredRole_AreRejected()
    {
        await using var server = await ManagementServer.StartAsync();
        var (_, key, _) = await server.CreateTenantAsync("a");
        var tokens = new Dictionary<OperatorRole, string>();
        foreach (var role in Enum.GetValues<OperatorRole>()) tokens[role] = await server.CreateTokenAsync(role);
        var strangers = new[] { null, key, ManagementServer.Secret, "mo_nobodys", "x.y.z" };

        foreach (var call in Calls(server, CallerKind.Operator))
        {
            foreach (var stranger in strangers)
                await AssertRejectedAsync(server, call, stranger, HttpStatusCode.Unauthorized);
            foreach (var (role, token) in tokens.Where(each => each.Key < call.AccessPolicy.Role))
                await AssertRejectedAsync(server, call, token, HttpStatusCode.Forbidden);
            // A sufficient role must pass authorization, even if the request then fails for another reason.
            foreach (var (role, token) in tokens.Where(each => each.Key >= call.AccessPolicy.Role))
                await AssertAuthorizedAsync(server, call, token);
            tokens[OperatorRole.Owner] = await VerifyOwnerTokenAsync(server, tokens[OperatorRole.Owner]);
        }
    }

    [Fact]
    public async Task TenantEndpoints_WithoutAnActiveKeyWithTheScope_AreRejected()
    {
        await using var server = await ManagementServer.StartAsync();
        var (tenant, _, _) = await server.CreateTenantAsync("a");
        var revoked = await server.CreateKeyAsync(tenant, KeyScopes.All);
        var narrow = await server.CreateKeyAsync(tenant, KeyScopes.Convert | KeyScopes.Jobs | KeyScopes.Usage);
        await server.SendJsonAsync(HttpMethod.Delete, $"/admin/v1/tenants/{tenant}/keys/{revoked.Id}");
        var suspended = await server.CreateTenantAsync("s");
        await server.SendJsonAsync(HttpMethod.Post, $"/admin/v1/tenants/{suspended.Tenant}:suspend");
        var deleted = await server.CreateTenantAsync("d");
        await server.SendJsonAsync(HttpMethod.Delete, $"/admin/v1/tenants/{deleted.Tenant}");
        var owner = await server.CreateTokenAsync(OperatorRole.Owner);

        foreach (var call in Calls(server, CallerKind.Tenant))
        {
            foreach (var stranger in new[] { null, owner, ManagementServer.Owner, revoked.Key, deleted.Key })
                await AssertRejectedAsync(server, call, stranger, HttpStatusCode.Unauthorized);
            if (call.Path == "/v1/account/whoami") await AssertAuthorizedAsync(server, call, narrow.Key);
            else await AssertRejectedAsync(server, call, narrow.Key, HttpStatusCode.Forbidden);
            await AssertRejectedAsync(server, call, suspended.Key, HttpStatusCode.Forbidden);
        }
    }

    [Fact]
    public async Task FeedEndpoints_WithoutTheClusterSecret_AreRejected()
    {
        await using var server = await ManagementServer.StartAsync();
        var (_, key, _) = await server.CreateTenantAsync("a");

        foreach (var call in Calls(server, CallerKind.Cluster))
        {
            foreach (var stranger in new[] { null, key, ManagementServer.Owner })
                await AssertRejectedAsync(server, call, stranger, HttpStatusCode.Unauthorized);
        }
    }

    [Theory]
    [InlineData(ManagementServer.Secret)]
    [InlineData(ManagementServer.SecondSecret)]
    public async Task Feed_WithEitherSecretInTheFile_IsAccessible(string secret)
    {
        await using var server = await ManagementServer.StartAsync();
        var path = IdentityProtocol.DigestPath
            + IdentityProtocol.BuildQuery(new IdentityReader("edge-1", IdentityRole.Edge));

        var told = await server.SendJsonAsync(HttpMethod.Get, path, secret);

        Assert.Equal(200, told.Status);
    }

    [Fact]
    public async Task Authentication_AfterManyInvalidTokens_IsRateLimited()
    {
        await using var server = await ManagementServer.StartAsync(
            settings: [("Management:Callers:WrongAtOnce", "5"), ("Management:Callers:WrongPerMinute", "1")]);

        var statuses = new List<int>();
        for (var i = 0; i < 8; i++)
            statuses.Add((await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", $"mo_wrong{i}")).Status);

        Assert.Equal([401, 401, 401, 401, 401, 429, 429, 429], statuses);
    }

    private static IEnumerable<(string Route, IReadOnlyList<string> Verbs, AccessPolicy? AccessPolicy)> Endpoints(
        ManagementServer server) =>
        server.App.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>().Select(
            each => (each.RoutePattern.RawText!, each.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? [],
                each.Metadata.GetMetadata<AccessPolicy>()));

    private static List<Call> Calls(ManagementServer server, CallerKind kind) =>
    [
        .. Endpoints(server).Where(each => each.AccessPolicy!.Of == kind).SelectMany(each => each.Verbs.Select(
            verb => new Call(verb, PathPart().Replace(each.Route, "none"), each.AccessPolicy!))),
    ];

    // The test also calls the endpoint that deletes operators, so verify that the owner token is still valid.
    private static async Task<string> VerifyOwnerTokenAsync(ManagementServer server, string owner)
    {
        var asked = await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", owner);
        Assert.Equal(200, asked.Status);
        return owner;
    }

    private static async Task AssertRejectedAsync(
        ManagementServer server, Call call, string? token, HttpStatusCode expected)
    {
        using var answer = await SendAsync(server, call, token);

        Assert.Equal((call, expected), (call, answer.StatusCode));
        Assert.True(answer.Headers.WwwAuthenticate.Count > 0 || expected == HttpStatusCode.Forbidden, call.ToString());
    }

    private static async Task AssertAuthorizedAsync(ManagementServer server, Call call, string token)
    {
        using var answer = await SendAsync(server, call, token);

        Assert.False(
            answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                or HttpStatusCode.InternalServerError, $"{call}: {answer.StatusCode}");
    }

    private static Task<HttpResponseMessage> SendAsync(ManagementServer server, Call call, string? token)
    {
        var body = call.Verb is "POST" or "PUT" ? new StringContent("{}", Encoding.UTF8, "application/json") : null;
        return server.SendAsync(new HttpMethod(call.Verb), call.Path, token, body, "\"1\"");
    }

    [GeneratedRegex(@"\{[a-z]+\}")]
    private static partial Regex PathPart();

    private sealed record Call(string Verb, string Path, AccessPolicy AccessPolicy);
}
