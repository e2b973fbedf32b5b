using Millrace.Core.Identity;
using Millrace.Management.Keys;
using Millrace.Management.Tenants;

namespace Millrace.Management.Tests;

/// <summary>Tests a tenant's lifecycle as seen by operators, edges and the audit log.</summary>
public sealed class ManagementAppTests : IDisposable
{
    private static readonly IdentityReader Edge = new("edge-1", IdentityRole.Edge);
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task TenantLifecycle_IsPublishedToEdgesAndAudited()
    {
        await using var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder));

        await app.Plans.PutAsync(TestApp.Actor, "free", TestApp.Terms(), null, Cancel);
        var tenant = (await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", "free"), Cancel)).Value!;
        var requested = new KeyRequest("", KeyScopes.All, null);
        var key = (await app.Keys.CreateAsync(TestApp.Actor, tenant.Id, requested, Cancel)).Value!;
        var found = await app.Feed.FindKeyAsync(Edge, KeyHash.Compute(key.Text), Cancel);
        var before = await app.Feed.GetChangesAsync(Edge, 0, TimeSpan.Zero, Cancel);
        await app.Keys.RevokeAsync(TestApp.Actor, tenant.Id, key.Key.Id, Cancel);
        var after = await app.Feed.GetChangesAsync(Edge, before.Reaches, TimeSpan.Zero, Cancel);
        var digest = await app.Feed.GetDigestAsync(Edge, Cancel);

        Assert.Equal(3, found.Count);
        Assert.Equal(3, before.Entries.Count);
        Assert.True(Assert.IsType<KeyEntry>(Assert.Single(after.Entries)).IsRemoved);
        Assert.Equal(before.Entries.Where(entry => entry is not KeyEntry)
            .Aggregate(0UL, (sum, entry) => unchecked(sum + IdentityDigest.ComputeHash(entry))), digest.Sum);
        Assert.Equal(2, digest.Entries);
        var audit = await app.Audit.ListAsync(null, null, 100, Cancel);
        Assert.Equal(["key.revoke", "key.create", "tenant.create", "plan.create"], audit.Select(entry => entry.Action));
        Assert.DoesNotContain(audit, entry => entry.ToString().Contains(key.Text, StringComparison.Ordinal));
    }
}
