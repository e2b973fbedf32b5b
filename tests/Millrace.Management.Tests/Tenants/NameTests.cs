using Millrace.Core.Identity;

namespace Millrace.Management.Tests.Tenants;

/// <summary>Tests names in place of IDs, tenant search and <c>If-Match: *</c>.</summary>
public sealed class NameTests : IAsyncLifetime
{
    private const string Tenants = "/admin/v1/tenants";

    private ManagementServer _server = null!;

    public async ValueTask InitializeAsync() => _server = await ManagementServer.StartAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Tenant_ByName_IsFoundOnEveryKindOfRoute()
    {
        foreach (var name in new[] { "Acme", "Müller & Söhne", "a/b", "100% c:d?" })
        {
            var own = await _server.CreateTenantAsync(name);
            var path = $"{Tenants}/{Uri.EscapeDataString(name)}";

            Assert.Equal(own.Tenant, (await _server.SendJsonAsync(HttpMethod.Get, path)).Field("id"));
            Assert.Equal([own.KeyId], await ListAsync(path + "/keys"));
            Assert.Equal("suspended", (await _server.SendJsonAsync(HttpMethod.Post, path + ":suspend")).Field("state"));
        }
        foreach (var rest in new[] { "", "/keys", "/plans" })
            Assert.Equal(404, (await _server.SendJsonAsync(HttpMethod.Get, $"{Tenants}/Nobody{rest}")).Status);
    }

    [Fact]
    public async Task Tenant_WithASharedName_IsAmbiguousUntilOneIsDeleted()
    {
        var (first, second) = (await _server.CreateTenantAsync("Acme"), await _server.CreateTenantAsync("Acme"));
        await _server.CreateTenantAsync(first.Tenant);

        var ambiguous = await _server.SendJsonAsync(HttpMethod.Delete, Tenants + "/Acme");
        await _server.SendJsonAsync(HttpMethod.Delete, $"{Tenants}/{first.Tenant}");

        Assert.Equal((409, "name-ambiguous"), (ambiguous.Status, ambiguous.Problem));
        Assert.Contains(first.Tenant, ambiguous.Text, StringComparison.Ordinal);
        Assert.Contains(second.Tenant, ambiguous.Text, StringComparison.Ordinal);
        Assert.Equal(second.Tenant, (await _server.SendJsonAsync(HttpMethod.Get, Tenants + "/Acme")).Field("id"));
    }

    [Fact]
    public async Task Key_ByName_IsFoundAmongTheTenantsWorkingKeys()
    {
        var (own, other) = (await _server.CreateTenantAsync("a"), await _server.CreateTenantAsync("b"));
        var second = await _server.CreateKeyAsync(own.Tenant, KeyScopes.All);

        var ambiguous = await _server.SendJsonAsync(HttpMethod.Delete, "/v1/account/keys/tests", own.Key);
        await _server.SendJsonAsync(HttpMethod.Delete, "/v1/account/keys/" + second.Id, own.Key);
        var rotated = await _server.SendJsonAsync(HttpMethod.Post, Tenants + "/a/keys/tests:rotate?overlapSeconds=0");
        var revoked = await _server.SendJsonAsync(HttpMethod.Delete, Tenants + "/a/keys/tests");

        Assert.Equal(("name-ambiguous", 201, 204), (ambiguous.Problem, rotated.Status, revoked.Status));
        Assert.DoesNotContain(other.KeyId, ambiguous.Text, StringComparison.Ordinal);
        Assert.Equal(401, (await _server.SendJsonAsync(HttpMethod.Get, "/v1/account", rotated.Field("key"))).Status);
        Assert.Equal(200, (await _server.SendJsonAsync(HttpMethod.Get, "/v1/account", other.Key)).Status);
    }

    [Fact]
    public async Task List_WithSearchOrHost_ReturnsOnlyMatchingTenants()
    {
        var (acme, other) = (await _server.CreateTenantAsync("Ärger Acme"), await _server.CreateTenantAsync("b"));
        var put = await _server.SendJsonAsync(
            HttpMethod.Put, Tenants + "/b/hosts", json: """{"hosts":["img.example.org"]}""", match: "*");

        Assert.Equal(200, put.Status);
        Assert.Equal([acme.Tenant], await ListAsync(Tenants + "?search=äRGER"));
        Assert.Equal([other.Tenant], await ListAsync(Tenants + "?host=IMG.example.org"));
        Assert.Equal(400, (await _server.SendJsonAsync(HttpMethod.Get, Tenants + "?search=%00")).Status);
    }

    [Fact]
    public async Task Audit_WithATenantName_ListsOnlyThatTenantsChanges()
    {
        var (own, other) = (await _server.CreateTenantAsync("a"), await _server.CreateTenantAsync("b"));

        var audit = await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/audit?tenant=a");

        Assert.Contains(own.KeyId, audit.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(other.Tenant, audit.Text, StringComparison.Ordinal);
        Assert.Equal(404, (await _server.SendJsonAsync(HttpMethod.Get, "/admin/v1/audit?tenant=c")).Status);
    }

    private async Task<IEnumerable<string>> ListAsync(string path) =>
        (await _server.SendJsonAsync(HttpMethod.Get, path)).Json!["items"]!.AsArray()
            .Select(item => item!["id"]!.GetValue<string>());
}
