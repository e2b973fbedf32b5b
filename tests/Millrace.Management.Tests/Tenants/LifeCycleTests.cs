using System.Text.Json.Nodes;
using Millrace.Management.Operators;

namespace Millrace.Management.Tests.Tenants;

/// <summary>Tests the calls with which a platform signs a customer up, and exports one that leaves.</summary>
public sealed class LifeCycleTests
{
    private const string Tenants = "/admin/v1/tenants";

    [Fact]
    public async Task Create_WithAnIdempotencyKey_HasOneTenantUntilItIsErased()
    {
        await using var server = await ManagementServer.StartAsync();
        await server.CreateTenantAsync("Other");

        var retries = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => CreateAsync("customer-1", "Acme")));

        var (status, id) = Assert.Single(retries.Distinct());
        Assert.Equal(201, status);
        Assert.Equal(422, (await CreateAsync("customer-1", "Acme 2")).Status);
        Assert.Equal(400, (await CreateAsync("\"", "Acme")).Status);
        Assert.Equal(2, (await server.SendJsonAsync(HttpMethod.Get, Tenants)).Json!["items"]!.AsArray().Count);
        await server.SendJsonAsync(HttpMethod.Delete, $"{Tenants}/{id}");
        Assert.Equal(409, (await CreateAsync("customer-1", "Acme")).Status);
        await server.SendJsonAsync(HttpMethod.Post, $"{Tenants}/{id}:erase");
        var again = await CreateAsync("customer-1", "Acme");
        Assert.Equal((201, false), (again.Status, again.Id == id));

        async Task<(int Status, string? Id)> CreateAsync(string key, string name)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, Tenants);
            request.Content = JsonContent.Create(new { name, plan = "free" });
            request.Headers.Authorization = new("Bearer", ManagementServer.Owner);
            request.Headers.TryAddWithoutValidation("Idempotency-Key", key);
            using var response = await server.Client.SendAsync(request, TestContext.Current.CancellationToken);
            var body = await response.Content.ReadFromJsonAsync<JsonNode>(TestContext.Current.CancellationToken);
            return ((int)response.StatusCode, (string?)body!["id"]);
        }
    }

    [Fact]
    public async Task ExportKey_NeedsAnOwner_IsAudited_AndOpensNothingInManagement()
    {
        await using var server = await ManagementServer.StartAsync(null, ("Management:Store:KeysMax", "1"));
        var (tenant, _, _) = await server.CreateTenantAsync("Acme");
        var path = $"{Tenants}/{tenant}";
        var token = await server.CreateTokenAsync(OperatorRole.Operator);

        var key = await server.SendJsonAsync(HttpMethod.Post, path + "/export-keys");

        Assert.Equal((201, """["export"]"""), (key.Status, key.Json!["scopes"]!.ToJsonString()));
        Assert.Equal(((DateTimeOffset)key.Json["createdAt"]!).AddDays(1), (DateTimeOffset)key.Json["expiresAt"]!);
        Assert.Equal(403, (await server.SendJsonAsync(HttpMethod.Post, path + "/export-keys", token)).Status);
        Assert.Equal(403, (await server.SendJsonAsync(HttpMethod.Get, "/v1/account/whoami", key.Field("key"))).Status);
        var rotation = await server.SendJsonAsync(HttpMethod.Post, $"{path}/keys/{key.Field("id")}:rotate");
        Assert.Equal(409, rotation.Status);
        var requested = """{"name":"mine","scopes":["export"]}""";
        Assert.Equal(400, (await server.SendJsonAsync(HttpMethod.Post, path + "/keys", token, requested)).Status);
        var audit = await server.SendJsonAsync(HttpMethod.Get, "/admin/v1/audit");
        Assert.Contains(key.Field("id"), audit.Text, StringComparison.Ordinal);
        await server.SendJsonAsync(HttpMethod.Post, path + ":erase");
        Assert.Equal(404, (await server.SendJsonAsync(HttpMethod.Post, path + "/export-keys")).Status);
    }
}
