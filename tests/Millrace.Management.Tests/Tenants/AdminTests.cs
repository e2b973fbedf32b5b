using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Management.Operators;

namespace Millrace.Management.Tests.Tenants;

/// <summary>Tests the operator API over HTTP.</summary>
public sealed class AdminTests : IAsyncLifetime
{
    private const string Plan = """
        {"limits":{"requestsPerSecond":10,"burst":20,"inFlight":4,"jobsOpen":100,"bytesMax":1000000,
        "pixelsMax":1000000,"lanes":["interactive"],"retentionSeconds":86400},"currency":"EUR","monthlyMicros":5000000,
        "charges":[{"unit":"standard-results","includedUnits":1000,"tiers":[{"priceMicros":2000}]}]}
        """;

    private ManagementServer _server = null!;

    public async ValueTask InitializeAsync() => _server = await ManagementServer.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task PutPlan_Twice_CreatesTwoVersions()
    {
        var made = await _server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", json: Plan);
        var more = Plan.Replace("\"burst\":20", "\"burst\":40", StringComparison.Ordinal);
        var unmatched = await _server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", json: more);
        var changed = await _server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", json: more, match: made.Tag);
        var late = await _server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", json: Plan, match: made.Tag);

        Assert.Equal((200, 428, 200, 412), (made.Status, unmatched.Status, changed.Status, late.Status));
        var history = await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans/pro/versions");
        var bursts = history.Json!["items"]!.AsArray().Select(each => each!["limits"]!["burst"]!.GetValue<int>());
        Assert.Equal([20, 40], bursts);
        Assert.Equal(1, changed.Json!["charges"]![0]!["perUnits"]!.GetValue<int>());
    }

    [Theory]
    [InlineData("\"currency\":\"EUR\"", "\"currency\":\"euro\"")]
    [InlineData("\"lanes\":[\"interactive\"]", "\"lanes\":[\"fast\"]")]
    [InlineData("\"burst\":20", "\"burst\":0")]
    [InlineData("\"retentionSeconds\":86400", "\"retentionSeconds\":0")]
    [InlineData("standard-results", "results")]
    [InlineData("\"burst\":20,", "")]
    public async Task PutPlan_WhenInvalid_ReturnsBadField(string from, string to)
    {
        var told = await _server.SendJsonAsync(
            HttpMethod.Put, "/admin/v1/plans/pro", json: Plan.Replace(from, to, StringComparison.Ordinal));

        Assert.Equal((400, "bad-field"), (told.Status, told.Problem));
    }

    [Fact]
    public async Task Tenant_ThroughItsLifecycle_ReportsEachState()
    {
        await _server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", json: Plan);
        var made = await _server.SendJsonAsync(
            HttpMethod.Post, "/admin/v1/tenants", json: """{"name":"A","plan":"pro"}""");
        var path = "/admin/v1/tenants/" + made.Field("id");

        Assert.Equal(201, made.Status);
        Assert.Equal("suspended", (await _server.SendJsonAsync(HttpMethod.Post, path + ":suspend")).Field("state"));
        Assert.Equal("suspended", (await _server.SendJsonAsync(HttpMethod.Post, path + ":suspend")).Field("state"));
        Assert.Equal("active", (await _server.SendJsonAsync(HttpMethod.Post, path + ":resume")).Field("state"));
        Assert.Equal(204, (await _server.SendJsonAsync(HttpMethod.Delete, path)).Status);
        Assert.Equal(204, (await _server.SendJsonAsync(HttpMethod.Delete, path)).Status);
        Assert.Equal("deleted", (await _server.SendJsonAsync(HttpMethod.Get, path)).Field("state"));
        Assert.Equal("active", (await _server.SendJsonAsync(HttpMethod.Post, path + ":resume")).Field("state"));
    }

    [Fact]
    public async Task Tenant_WithOverrides_AppliesThemOverItsPlan()
    {
        await _server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", json: Plan);
        var made = await _server.SendJsonAsync(
            HttpMethod.Post, "/admin/v1/tenants", json: """{"name":"A","plan":"pro"}""");
        var path = "/admin/v1/tenants/" + made.Field("id");
        const string Exceptions = """{"name":"A","plan":"pro","overrides":{"burst":7,"retentionSeconds":60}}""";

        var unmatched = await _server.SendJsonAsync(HttpMethod.Put, path, json: Exceptions);
        var changed = await _server.SendJsonAsync(HttpMethod.Put, path, json: Exceptions, match: made.Tag);
        var late = await _server.SendJsonAsync(HttpMethod.Put, path, json: Exceptions, match: made.Tag);
        var seen = await _server.SendJsonAsync(HttpMethod.Get, path);
        var without = await _server.SendJsonAsync(
            HttpMethod.Put, path, json: """{"name":"A","plan":"pro"}""", match: seen.Tag);

        Assert.Equal((428, 200, 412, 200), (unmatched.Status, changed.Status, late.Status, without.Status));
        Assert.Equal(7, seen.Json!["limits"]!["burst"]!.GetValue<int>());
        Assert.Equal(60, seen.Json["limits"]!["retentionSeconds"]!.GetValue<int>());
        Assert.Equal(10, seen.Json["limits"]!["requestsPerSecond"]!.GetValue<double>());
        Assert.Null(without.Json!["overrides"]);
    }

    [Fact]
    public async Task ListTenants_AcrossPages_ListsEachTenantOnce()
    {
        var all = new List<string>();
        for (var i = 0; i < 5; i++) all.Add((await _server.CreateTenantAsync($"t{i}")).Tenant);

        var found = new List<string>();
        string? next = "";
        while (next is not null)
        {
            var after = next.Length == 0 ? "" : "&after=" + next;
            var page = await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/tenants?limit=2" + after);
            found.AddRange(page.Json!["items"]!.AsArray().Select(each => each!["id"]!.GetValue<string>()));
            next = page.Json["next"]?.GetValue<string>();
        }

        Assert.Equal(all.Order(StringComparer.Ordinal), found);
        Assert.Equal(400, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/tenants?limit=1001")).Status);
        Assert.Equal(400, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/tenants?state=odd")).Status);
    }

    [Fact]
    public async Task PutHosts_WithAnotherTenantsHost_Returns409()
    {
        var (first, second) =
            ((await _server.CreateTenantAsync("a")).Tenant, (await _server.CreateTenantAsync("b")).Tenant);
        const string Json = """{"hosts":["images.example.org"]}""";

        var put = await PutAsync(first);
        var taken = await PutAsync(second);

        Assert.Equal((200, 409), (put.Status, taken.Status));

        async Task<ManagementResponse> PutAsync(string tenant)
        {
            var path = $"/admin/v1/tenants/{tenant}/hosts";
            var tag = (await _server.SendJsonAsync(HttpMethod.Get, path)).Tag;
            return await _server.SendJsonAsync(HttpMethod.Put, path, json: Json, match: tag);
        }
    }

    [Fact]
    public async Task Originals_CanBeSetOnlyByOperators()
    {
        var tenant = (await _server.CreateTenantAsync("a")).Tenant;
        var path = $"/admin/v1/tenants/{tenant}/originals";
        const string Json = """{"originals":["local:///a/","s3://a-pictures/"]}""";

        var tag = (await _server.SendJsonAsync(HttpMethod.Get, path)).Tag;
        var put = await _server.SendJsonAsync(HttpMethod.Put, path, json: Json, match: tag);
        var told = await _server.SendJsonAsync(HttpMethod.Get, path);

        Assert.Equal((200, 200), (put.Status, told.Status));
        Assert.Equal(2, told.Json!["originals"]!.AsArray().Count);
        Assert.Equal(404, (await _server.SendJsonAsync(HttpMethod.Get, "/v1/account/originals")).Status);
    }

    [Fact]
    public async Task Audit_RecordsTheActor()
    {
        var owner = await _server.CreateTokenAsync(OperatorRole.Owner);
        await _server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", owner, Plan);

        var audit = await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/audit?subject=plan/pro");

        var entry = Assert.Single(audit.Json!["items"]!.AsArray());
        Assert.Equal("token:owner", entry!["actor"]!.GetValue<string>());
        Assert.Equal("plan.create", entry["action"]!.GetValue<string>());
    }

    [Fact]
    public async Task BootstrapToken_IsCreatedOnceAndCanBeReset()
    {
        var tokens = _server.App.Services.GetRequiredService<OperatorTokens>();
        var cancel = TestContext.Current.CancellationToken;

        var first = await tokens.CreateBootstrapTokenAsync(cancel);
        var again = await tokens.CreateBootstrapTokenAsync(cancel);
        Assert.Equal(200, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/operators", first)).Status);
        var reset = await tokens.ResetAsync(cancel);

        Assert.Null(again);
        Assert.Equal(401, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/operators", first)).Status);
        Assert.Equal(200, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/operators", reset)).Status);
    }

    [Fact]
    public async Task Operator_WhenCreatedOrDeleted_TakesEffectImmediately()
    {
        var made = await _server.SendJsonAsync(
            HttpMethod.Post, "/admin/v1/operators", json: """{"name":"robot","role":"viewer"}""");
        var token = made.Field("token");
        var twice = await _server.SendJsonAsync(
            HttpMethod.Post, "/admin/v1/operators", json: """{"name":"robot","role":"viewer"}""");

        Assert.Equal((201, 409), (made.Status, twice.Status));
        Assert.Equal(200, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", token)).Status);
        Assert.Equal(204, (await _server.SendJsonAsync(HttpMethod.Delete, "/admin/v1/operators/robot")).Status);
        Assert.Equal(401, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", token)).Status);
    }

    [Fact]
    public async Task OidcToken_IsAuthorizedByItsRole()
    {
        await using var issuer = await Operators.LocalIssuer.StartAsync();
        await using var server = await ManagementServer.StartAsync(settings:
        [
            ("Management:Oidc:Issuer", issuer.Address), ("Management:Oidc:Audience", Operators.LocalIssuer.Audience),
        ]);

        var viewer = issuer.Token("millrace-viewer");
        var owner = issuer.Token("millrace-owner");

        Assert.Equal(200, (await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", viewer)).Status);
        Assert.Equal(403, (await server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", viewer, Plan)).Status);
        Assert.Equal(200, (await server.SendJsonAsync(HttpMethod.Put, "/admin/v1/plans/pro", owner, Plan)).Status);
        Assert.Equal(401, (await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/plans", issuer.Token("none"))).Status);
    }

    [Fact]
    public async Task OpenApiDocument_HasUniqueOperationIdsAndResolvableReferences()
    {
        var document = (await _server.SendJsonAsync(HttpMethod.Get, "/openapi/v1.json", null)).Json!;
        var operations = document["paths"]!.AsObject().SelectMany(path => path.Value!.AsObject()).ToList();
        var names = operations.Select(each => each.Value!["operationId"]!.GetValue<string>()).ToList();
        var schemas = document["components"]!["schemas"]!.AsObject();

        Assert.Equal("3.1.0", document["openapi"]!.GetValue<string>());
        Assert.Equal(names.Count, names.Distinct().Count());
        Assert.True(names.Count > 45, $"{names.Count} operations");
        foreach (var pointer in Pointers(document))
        {
            Assert.StartsWith("#/components/schemas/", pointer, StringComparison.Ordinal);
            Assert.True(schemas.ContainsKey(pointer.Split('/')[^1]), pointer);
        }
    }

    private static IEnumerable<string> Pointers(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(field => field is { Key: "$ref", Value: JsonValue pointer }
            ? [pointer.GetValue<string>()]
            : Pointers(field.Value)),
        JsonArray list => list.SelectMany(Pointers),
        _ => [],
    };
}
