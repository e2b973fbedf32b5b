using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Identity;
using Millrace.Management.Keys;
using Millrace.Management.Tenants;
using Millrace.Primitives;

namespace Millrace.Management.Tests.Feed;

/// <summary>Tests a feed reader whose position predates the restore of a database backup.</summary>
public sealed class RestoredBackupTests : IDisposable
{
    private const string Plan = "free";
    private static readonly IdentityReader Edge = new("edge-1", IdentityRole.Edge);
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-management-").FullName;

    private string Live => Path.Combine(_folder, "management.db");

    private string Backup => Path.Combine(_folder, "backup.db");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(9)]
    public async Task Changes_AfterAnOlderBackupIsRestored_RequireASnapshot(int changesSince)
    {
        FeedPosition before;
        string tenant;
        await using (var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder)))
        {
            tenant = await CreateTenantAsync(app);
            SaveBackup();
            // Make three changes that are not in the backup.
            for (var number = 0; number < 3; number++) await CreateKeyAsync(app, tenant);
            before = await PositionAsync(app);
        }

        RestoreBackup();
        await using var restored = await TestApp.OpenAsync(TestApp.Sqlite(_folder));
        for (var number = 0; number < changesSince; number++) await CreateKeyAsync(restored, tenant);
        var page = await restored.Feed.GetChangesAsync(Edge, before, TimeSpan.FromSeconds(30), Cancel);
        var told = IdentitySerializer.ReadPage(IdentitySerializer.Write(page));
        var first = await restored.Feed.GetChangesAsync(Edge, before.Revision, TimeSpan.Zero, Cancel);

        Assert.Null(told.Error);
        Assert.True(told.Value!.NeedsSnapshot);
        Assert.Empty(told.Value.Entries);
        // Edges of the first release send no history ID and reject a page that extends beyond the head revision.
        Assert.True(first.Reaches <= first.Head);
    }

    [Fact]
    public async Task Changes_AfterAnUpToDateBackupIsRestored_ContinueWithoutASnapshot()
    {
        FeedPosition before;
        string tenant;
        await using (var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder)))
        {
            tenant = await CreateTenantAsync(app);
            before = await PositionAsync(app);
            SaveBackup();
        }

        RestoreBackup();
        await using var restored = await TestApp.OpenAsync(TestApp.Sqlite(_folder));
        await CreateKeyAsync(restored, tenant);
        var page = await restored.Feed.GetChangesAsync(Edge, before, TimeSpan.Zero, Cancel);

        Assert.False(page.NeedsSnapshot);
        Assert.Single(page.Entries);
    }

    [Theory]
    [InlineData(60, false)]
    [InlineData(-60, false)]
    [InlineData(-60, true)]
    public async Task Purges_AfterAnOlderBackupIsRestored_CoverTheLostPurgeOnce(int secondsLater, bool endsWithOriginal)
    {
        var start = new DateTimeOffset(2026, 11, 25, 12, 0, 0, TimeSpan.Zero);
        var time = new FakeTimeProvider(start);
        string tenant;
        long kept, lost;
        await using (var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder), time))
        {
            tenant = await CreateTenantAsync(app);
            kept = await PurgeAsync(app, tenant);
            SaveBackup();
            time.Advance(TimeSpan.FromSeconds(1));
            var requested = await PurgeAsync(app, tenant);
            await app.Originals.PurgeAsync(Edge, [new(tenant, "original:///a.jpg", "1")], Cancel);
            var later = await app.PurgeFeed.GetPurgesAsync(Edge, requested, TimeSpan.Zero, Cancel);
            lost = endsWithOriginal ? Assert.Single(later.Purges).Position : requested;
        }

        RestoreBackup();
        await using var restored = await TestApp.OpenAsync(
            TestApp.Sqlite(_folder), new FakeTimeProvider(start.AddSeconds(secondsLater)));
        await PurgeAsync(restored, tenant);
        var upToDate = await restored.PurgeFeed.GetPurgesAsync(Edge, lost, TimeSpan.Zero, Cancel);
        await restored.PurgeFeed.GetPurgesAsync(Edge, lost, TimeSpan.Zero, Cancel);
        var returning = await restored.PurgeFeed.GetPurgesAsync(Edge, kept, TimeSpan.Zero, Cancel);

        Assert.Null(upToDate.Purges[^1].Scope);
        Assert.Equal([false, true], returning.Purges.Select(purge => purge.Scope is null));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task PurgesOfOriginals_AfterAnOlderBackupIsRestored_CoverTheLostOnes(int purgesSince)
    {
        long kept, lost;
        await using (var app = await TestApp.OpenAsync(TestApp.Sqlite(_folder), TimeProvider.System))
        {
            kept = await PurgeOriginalAsync(app);
            SaveBackup();
            lost = await PurgeOriginalAsync(app);
        }

        RestoreBackup();
        await using var restored = await TestApp.OpenAsync(TestApp.Sqlite(_folder), TimeProvider.System);
        for (var number = 0; number < purgesSince; number++) await PurgeOriginalAsync(restored);
        var beforeTheLoss = await restored.PurgeFeed.GetPurgesAsync(Edge, kept, TimeSpan.Zero, Cancel);
        var afterTheLoss = await restored.PurgeFeed.GetPurgesAsync(Edge, lost, TimeSpan.Zero, Cancel);

        Assert.DoesNotContain(beforeTheLoss.Purges, purge => purge.Scope is null);
        Assert.Single(afterTheLoss.Purges, purge => purge.Scope is null);
        Assert.Equal(purgesSince + 1, afterTheLoss.Purges.Count);
    }

    private static async Task<long> PurgeOriginalAsync(TestApp app)
    {
        await app.Originals.PurgeAsync(Edge, [new("acme", "original:///a.jpg", "1")], Cancel);
        return (await app.PurgeFeed.GetPurgesAsync(Edge, 0, TimeSpan.Zero, Cancel)).Purges[^1].Position;
    }

    private static async Task<long> PurgeAsync(TestApp app, string tenant) =>
        (await app.Purges.AddAsync(TestApp.Actor, tenant, new(), isRateLimited: false, Cancel)).Value!.Position;

    private static async Task<string> CreateTenantAsync(TestApp app)
    {
        await app.Plans.PutAsync(TestApp.Actor, Plan, TestApp.Terms(), null, Cancel);
        return (await app.Tenants.CreateAsync(TestApp.Actor, new NewTenant("Acme", Plan), Cancel)).Value!.Id;
    }

    private static Task<Result<NewKey, ManagementError>> CreateKeyAsync(TestApp app, string tenant) =>
        app.Keys.CreateAsync(TestApp.Actor, tenant, new KeyRequest("", KeyScopes.All, null), Cancel);

    private static async Task<FeedPosition> PositionAsync(TestApp app)
    {
        var page = await app.Feed.GetChangesAsync(Edge, 0, TimeSpan.Zero, Cancel);
        return new FeedPosition(page.Reaches, page.History);
    }

    // Equivalent to the .backup command of the sqlite3 shell.
    private void SaveBackup()
    {
        using var from = new SqliteConnection($"Data Source={Live};Pooling=False");
        using var to = new SqliteConnection($"Data Source={Backup};Pooling=False");
        from.Open();
        to.Open();
        from.BackupDatabase(to);
    }

    private void RestoreBackup()
    {
        SqliteConnection.ClearAllPools();
        File.Delete(Live + "-wal");
        File.Delete(Live + "-shm");
        File.Copy(Backup, Live, overwrite: true);
    }
}
