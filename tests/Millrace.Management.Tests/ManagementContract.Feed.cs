using Millrace.Core.Identity;
using Millrace.Management.Tenants;

namespace Millrace.Management.Tests;

public abstract partial class ManagementContract
{
    [Fact]
    public async Task Changes_WhileWaiting_ReturnOnALocalCommitWithoutPolling()
    {
        var app = await OpenWithPlanAsync(settings: ("PollInterval", "00:00:10"));
        var head = (await FollowAsync(app)).AppliedRevision;

        var waiting = app.Feed.GetChangesAsync(Edge, head, TimeSpan.FromSeconds(30), Cancel).AsTask();
        await Task.Yield();
        var tenant = await CreateTenantAsync(app);
        var page = await waiting.WaitAsync(TimeSpan.FromSeconds(9), Cancel);

        Assert.Equal(tenant.Id, Assert.IsType<TenantEntry>(Assert.Single(page.Entries)).Tenant);
        Assert.Equal(tenant.Revision, page.Reaches);
    }

    [Fact]
    public async Task Changes_WhenNothingChanges_ReturnAnEmptyPageAfterTheWait()
    {
        var app = await OpenWithPlanAsync();
        var head = (await FollowAsync(app)).AppliedRevision;

        var page = await app.Feed.GetChangesAsync(Edge, head, TimeSpan.FromMilliseconds(50), Cancel);

        Assert.Empty(page.Entries);
        Assert.Equal((head, head, false), (page.Reaches, page.Head, page.NeedsSnapshot));
    }

    [Fact]
    public async Task Changes_AfterAnUnknownRevision_RequireASnapshot()
    {
        var app = await OpenWithPlanAsync();

        var page = await app.Feed.GetChangesAsync(Edge, 1_000_000, TimeSpan.Zero, Cancel);

        Assert.True(page.NeedsSnapshot);
        Assert.Empty(page.Entries);
    }

    [Fact]
    public async Task Changes_WithADifferentHistoryId_RequireASnapshotImmediately()
    {
        var app = await OpenWithPlanAsync();
        var tenant = await CreateTenantAsync(app);
        var own = (await FollowAsync(app)).Position;
        var other = own with { History = own.History![..^1] + (own.History[^1] == '0' ? '1' : '0') };

        var stranger = await app.Feed.GetChangesAsync(Edge, other, TimeSpan.FromSeconds(30), Cancel);
        var missing = await app.Feed.GetChangesAsync(
            Edge, own with { History = "1000-0a" }, TimeSpan.FromSeconds(30), Cancel);
        await CreateKeyAsync(app, tenant.Id);
        var followed = await app.Feed.GetChangesAsync(Edge, own, TimeSpan.Zero, Cancel);

        Assert.True(stranger.NeedsSnapshot);
        Assert.True(missing.NeedsSnapshot);
        Assert.False(followed.NeedsSnapshot);
        Assert.Single(followed.Entries);
        Assert.NotEqual(own.History, followed.History);
    }

    [Fact]
    public async Task Changes_AfterRemovalsWerePurged_RequireASnapshot()
    {
        var app = await OpenWithPlanAsync(Time, ("RemovalsKept", "01:00:00"));
        var tenant = await CreateTenantAsync(app);
        var key = await CreateKeyAsync(app, tenant.Id);
        var old = await FollowAsync(app);
        AssertSuccess(await app.Keys.RevokeAsync(TestApp.Actor, tenant.Id, key.Key.Id, Cancel));
        var recent = await FollowAsync(app);

        Time.Advance(TimeSpan.FromHours(2));
        await app.Housekeeping.RunOnceAsync(Cancel);
        var oldPage = await app.Feed.GetChangesAsync(Edge, old.AppliedRevision, TimeSpan.Zero, Cancel);
        var recentPage = await app.Feed.GetChangesAsync(Edge, recent.AppliedRevision, TimeSpan.Zero, Cancel);

        Assert.True(oldPage.NeedsSnapshot);
        Assert.False(recentPage.NeedsSnapshot);
        Assert.Empty(await app.Keys.ListAsync(tenant.Id, Cancel));
        var fresh = await SnapshotAsync(app);
        Assert.Equal(await app.Feed.GetDigestAsync(Edge, Cancel), fresh.Digest);
    }

    [Fact]
    public async Task AuditName_OfARevokedKey_OutlivesItsRow()
    {
        var app = await OpenWithPlanAsync(Time, ("RemovalsKept", "01:00:00"));
        var tenant = await CreateTenantAsync(app);
        var key = (await CreateKeyAsync(app, tenant.Id)).Key;
        AssertSuccess(await app.Keys.RevokeAsync(TestApp.Actor, tenant.Id, key.Id, Cancel));

        Time.Advance(TimeSpan.FromHours(2));
        await app.Housekeeping.RunOnceAsync(Cancel);

        Assert.Empty(await app.Keys.ListAsync(tenant.Id, Cancel));
        Assert.Equal(key.Name, (await app.Audit.FindNamesAsync([key.Id], Cancel))[key.Id]);
    }

    [Fact]
    public async Task Changes_AcrossSeveralPages_IncludeEveryEntry()
    {
        var app = await OpenWithPlanAsync();
        for (var batch = 0; batch < 3; batch++)
        {
            AssertSuccess(await app.Tenants.CreateAsync(
                TestApp.Actor, [.. Enumerable.Repeat(new NewTenant("Acme", Plan), 999)], Cancel));
        }

        var first = await app.Feed.GetChangesAsync(Edge, 0, TimeSpan.Zero, Cancel);
        var changes = await FollowAsync(app);
        var snapshot = await SnapshotAsync(app);

        Assert.Equal(IdentityPages.EntriesMax, first.Entries.Count);
        Assert.True(first.Reaches < first.Head);
        Assert.Equal(first.Entries[^1].Revision, first.Reaches);
        Assert.Equal(2_998, changes.Count);
        Assert.Equal(await app.Feed.GetDigestAsync(Edge, Cancel), changes.Digest);
        Assert.Equal(changes.Digest, snapshot.Digest);
    }

    [Fact]
    public async Task PlanChange_AffectingManyTenantsWithOverrides_IsPublishedInBoundedPages()
    {
        var app = await OpenWithPlanAsync();
        var tenants = new List<TenantView>();
        for (var batch = 0; batch < 2; batch++)
        {
            tenants.AddRange(AssertSuccess(await app.Tenants.CreateAsync(
                TestApp.Actor, [.. Enumerable.Repeat(new NewTenant("Acme", Plan), 600)], Cancel)));
        }
        await using (var db = app.Connector.Open())
        {
            foreach (var row in db.Tenants) row.Overrides = """{"burst":7}""";
            await db.SaveChangesAsync(Cancel);
        }
        var table = await FollowAsync(app);

        AssertSuccess(
            await app.Plans.PutAsync(TestApp.Actor, Plan, TestApp.Terms(requestsPerSecond: 99), null, Cancel));
        var reaches = table.AppliedRevision;
        for (var rounds = 0; rounds < 3; rounds++)
        {
            var page =
                IdentityPages.Split(await app.Feed.GetChangesAsync(Edge, reaches, TimeSpan.Zero, Cancel)).First();
            table.Apply(page);
            Assert.True(page.Reaches > reaches || page.Reaches == page.Head);
            reaches = page.Reaches;
        }

        Assert.Equal(await app.Feed.GetDigestAsync(Edge, Cancel), table.Digest);
    }

    [Fact]
    public async Task LiveEdges_AreCountedAcrossReplicas()
    {
        var (one, two) = (await OpenWithPlanAsync(Time), await OpenAsync(Time));
        async Task<int> AskAsync(TestApp app, string edge) => (await app.Feed.GetChangesAsync(
            new IdentityReader(edge, IdentityRole.Edge), 0, TimeSpan.Zero, Cancel)).LiveEdges;

        var alone = await AskAsync(one, "edge-a");
        await AskAsync(two, "edge-b");
        await AskAsync(two, "edge-c");
        await one.Feed.GetChangesAsync(Sender, 0, TimeSpan.Zero, Cancel);
        Time.Advance(TimeSpan.FromSeconds(20));
        var three = await AskAsync(one, "edge-a");
        Time.Advance(TimeSpan.FromSeconds(50));
        var left = await AskAsync(one, "edge-a");

        Assert.Equal((1, 3, 1), (alone, three, left));
    }

    [Fact]
    public async Task LiveEdges_AfterAnEdgeLeaves_ExcludeItOnEveryReplica()
    {
        var (one, two) = (await OpenWithPlanAsync(Time), await OpenAsync(Time));
        var stays = new IdentityReader("edge-a", IdentityRole.Edge);
        var leaves = stays with { Id = "edge-b" };
        async Task<int> AskAsync(TestApp app, IdentityReader edge) =>
            (await app.Feed.GetChangesAsync(edge, 0, TimeSpan.Zero, Cancel)).LiveEdges;

        await AskAsync(one, stays);
        var both = await AskAsync(two, leaves);
        await AskAsync(two, leaves with { IsLeaving = true });
        var alone = await AskAsync(two, stays);

        // An earlier request that is still in flight must not register the edge again.
        await AskAsync(two, leaves);
        Time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal((2, 1, 1), (both, alone, await AskAsync(one, stays)));
    }

    private static async Task<IdentityTable> SnapshotAsync(TestApp app)
    {
        var table = new IdentityTable();
        await foreach (var page in app.Feed.ReadSnapshotAsync(Edge, Cancel)) table.Apply(page);
        return table;
    }
}
