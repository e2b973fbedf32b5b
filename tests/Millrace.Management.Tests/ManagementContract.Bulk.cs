using Millrace.Management.Tenants;

namespace Millrace.Management.Tests;

public abstract partial class ManagementContract
{
    /// <summary>
    /// Number of tenants to import. The default is half of a region's tenants, to limit the run time (about 0.3 ms per
    /// tenant).
    /// </summary>
    protected virtual int BulkTenantCount => 50_000;

    [Fact]
    [Trait("Length", "long")]
    public async Task Tenants_InBulk_AreImportedListedAndPublished()
    {
        var app = await OpenWithPlanAsync();
        var start = TimeProvider.System.GetTimestamp();
        void LogElapsed(string what)
        {
            var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
            TestContext.Current.TestOutputHelper!.WriteLine(FormattableString.Invariant($"{what}: {seconds:F1} s"));
            start = TimeProvider.System.GetTimestamp();
        }
        for (var made = 0; made < BulkTenantCount; made += TenantRepository.ImportMax)
        {
            AssertSuccess(await app.Tenants.CreateAsync(TestApp.Actor, Batch(made), Cancel));
        }
        LogElapsed("imported");

        var listed = await ListAllAsync(app);
        LogElapsed("listed");
        var changes = await FollowAsync(app);
        LogElapsed("read as changes");
        var snapshot = await SnapshotAsync(app);
        LogElapsed("read as a snapshot");

        Assert.Equal(BulkTenantCount, listed.Distinct(StringComparer.Ordinal).Count());
        Assert.Equal(BulkTenantCount, listed.Count);
        var digest = await app.Feed.GetDigestAsync(Edge, Cancel);
        Assert.Equal(BulkTenantCount + 1, digest.Entries);
        Assert.Equal(digest, changes.Digest);
        Assert.Equal(digest, snapshot.Digest);
    }

    private static List<NewTenant> Batch(int from) =>
        [.. Enumerable.Range(
            from, TenantRepository.ImportMax).Select(number => new NewTenant($"Tenant {number}", Plan))];

    private static async Task<List<string>> ListAllAsync(TestApp app)
    {
        var listed = new List<string>();
        IReadOnlyList<TenantView> page;
        do
        {
            page = await app.Tenants.ListAsync(listed.LastOrDefault(), TenantRepository.PageMax, null, Cancel);
            listed.AddRange(page.Select(tenant => tenant.Id));
        }
        while (page.Count > 0);
        return listed;
    }
}
