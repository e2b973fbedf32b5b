using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Management.Purges;
using Millrace.Management.Store;
using Millrace.Primitives;

namespace Millrace.Management.Tests;

/// <summary>Contract tests for cache purges and their feed.</summary>
public abstract partial class ManagementContract
{
    [Fact]
    public async Task Purge_WakesAWaitingReaderAndLeavesTheIdentityFeedUnchanged()
    {
        var app = await OpenWithPlanAsync(Time);
        var tenant = (await CreateTenantAsync(app)).Id;
        var table = await FollowAsync(app);
        var waiting = app.PurgeFeed.GetPurgesAsync(Edge, 0, TimeSpan.FromSeconds(30), Cancel);

        var purge = await PurgeAsync(app, tenant, "https://example.com/a.jpg");

        var received = Assert.Single((await waiting).Purges);
        Assert.Equal(purge.Position, received.Position);
        Assert.Equal(PurgeScope.Create(tenant, "https://example.com/a.jpg", null).ToString(), $"{received.Scope}");
        Assert.Empty(await ReadPurgesAsync(app, purge.Position));
        Assert.Empty((await app.Feed.GetChangesAsync(Edge, table.Position, TimeSpan.Zero, Cancel)).Entries);
        await AssertConsistentAsync(app);
    }

    [Fact]
    public async Task Purge_BeyondTheRate_IsRejectedForThatTenantUntilTheMinuteEnds()
    {
        var app = await OpenWithPlanAsync(Time, ("PurgesPerMinute", "2"));
        var (busy, other) = ((await CreateTenantAsync(app)).Id, (await CreateTenantAsync(app)).Id);
        for (var number = 0; number < 2; number++) AssertSuccess(await PurgeOwnAsync(busy));

        AssertRejected(ManagementErrorCode.Limit, await PurgeOwnAsync(busy));
        AssertSuccess(await PurgeOwnAsync(other));
        await PurgeAsync(app, busy, null);
        Time.Advance(TimeSpan.FromMinutes(1));
        AssertSuccess(await PurgeOwnAsync(busy));

        Task<Result<CachePurge, ManagementError>> PurgeOwnAsync(string tenant) =>
            app.Purges.AddAsync(TestApp.Actor, tenant, new(), isRateLimited: true, Cancel);
    }

    [Fact]
    public async Task Purges_BeyondTheTotalLimit_BecomeOnePurgeOfAllImages()
    {
        var app = await OpenWithPlanAsync(Time, ("PurgesKept", "2"));
        var tenant = (await CreateTenantAsync(app)).Id;
        var positions = new List<long>();
        for (var number = 0; number < 5; number++) positions.Add((await PurgeAsync(app, tenant, "a")).Position);

        await app.Housekeeping.RunOnceAsync(Cancel);

        Assert.Equal(
            [(positions[3], true), (positions[4], false)],
            (await ReadPurgesAsync(app, positions[0])).Select(purge => (purge.Position, purge.Scope is null)));
        Assert.NotNull(Assert.Single(await ReadPurgesAsync(app, positions[3])).Scope);
        Assert.Equal(2, await app.Connector.ReadAsync(db => db.Purges.CountAsync(Cancel)));
    }

    [Fact]
    public async Task Purges_BeyondTheTenantsLimit_BecomeOnePurgeOfThatTenant()
    {
        var app = await OpenWithPlanAsync(Time);
        var (busy, other) = ((await CreateTenantAsync(app)).Id, (await CreateTenantAsync(app)).Id);
        var (others, first) = (await PurgeAsync(app, other, "a"), await PurgeAsync(app, busy, "a"));
        await app.Connector.ReadAsync(db =>
        {
            db.Purges.AddRange(Enumerable.Range(1, PurgeRepository.TenantRowsMax - 1).Select(number =>
                new PurgeRow
                {
                    Position = first.Position + number,
                    At = first.At,
                    Tenant = busy,
                    Scope = $"{first.Scope}"
                }));
            return db.SaveChangesAsync(Cancel);
        });

        await PurgeAsync(app, busy, "b");

        // The reader's own position was replaced, which must not look like a restored database.
        var rest = await ReadPurgesAsync(app, first.Position);
        Assert.Equal(PurgeRepository.TenantRowsMax, rest.Count);
        Assert.Equal(PurgeScope.Create(busy, null, null).ToString(), $"{rest[0].Scope}");
        Assert.All(rest.Skip(1), purge => Assert.NotEmpty(purge.Scope!.Sources));
        var all = await app.PurgeFeed.GetPurgesAsync(Edge, 0, TimeSpan.Zero, Cancel);
        Assert.Equal(($"{others.Scope}", rest[0].Position), ($"{all.Purges[0].Scope}", all.Purges[1].Position));
        Assert.True(all.HasMore);
    }

    [Fact]
    public async Task PurgesOfOriginals_UseNeitherTheTenantsRateNorAnAuditEntryEach()
    {
        var app = await OpenWithPlanAsync(Time, ("PurgesPerMinute", "1"));
        var tenant = (await CreateTenantAsync(app)).Id;

        await PurgeOriginalsAsync(app, tenant, 3);

        AssertSuccess(await app.Purges.AddAsync(TestApp.Actor, tenant, new(), isRateLimited: true, Cancel));
        Assert.Equal(4, (await ReadPurgesAsync(app, 0)).Count);
        Assert.Equal(2, await app.Connector.ReadAsync(
            db => db.Audit.CountAsync(row => row.Subject.StartsWith("purge/"), Cancel)));
    }

    [Fact]
    public async Task PurgesOfOriginals_InBatchesThatCrossABlock_AreAllReadInOrder()
    {
        var app = await OpenWithPlanAsync(Time);
        OriginalPurge[] purges =
            [.. Enumerable.Range(0, 1_200).Select(n => new OriginalPurge("a", "original:///a", $"{n}"))];

        foreach (var batch in purges.Chunk(400)) Assert.Equal(400, await app.Originals.PurgeAsync(Edge, batch, Cancel));

        List<CachePurge> read = [];
        while (await ReadPurgesAsync(app, read.LastOrDefault()?.Position ?? 0) is { Count: > 0 } page)
            read.AddRange(page);
        Assert.Equal(
            purges.Select(purge => $"{PurgeScope.Create(purge.Tenant, purge.Source, purge.Tag)}"),
            read.Select(purge => $"{purge.Scope}"));
        Assert.Equal(2, await app.Connector.ReadAsync(
            db => db.Audit.CountAsync(row => row.Subject.StartsWith("purge/"), Cancel)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public async Task PurgesOfOriginals_AtOrBeyondTheLimit_EmptyOnlyTheCacheOfAnEdgeThatMissedThem(int count)
    {
        var app = await OpenWithPlanAsync(Time, ("PurgesKept", "3"));
        var tenant = (await CreateTenantAsync(app)).Id;
        var requested = await PurgeAsync(app, tenant, "a");
        await PurgeOriginalsAsync(app, tenant, count);
        var all = await ReadPurgesAsync(app, 0);

        await app.Housekeeping.RunOnceAsync(Cancel);

        // A reader at a dropped position must not look like a restored database, which would add a purge.
        await ReadPurgesAsync(app, all[1].Position);
        var missed = await ReadPurgesAsync(app, requested.Position);
        Assert.Equal(all.TakeLast(3).Select(purge => purge.Position), missed.Select(purge => purge.Position));
        Assert.Equal([true, false, false], missed.Select(purge => purge.Scope is null));
        Assert.Equal([true, false, false], missed.Select(purge => purge.IsLocal));
        Assert.All(await ReadPurgesAsync(app, all[^3].Position), purge => Assert.NotNull(purge.Scope));
        Assert.Equal($"{requested.Scope}", $"{(await ReadPurgesAsync(app, 0))[0].Scope}");
    }

    [Fact]
    public async Task Purges_AfterAnAbsurdPosition_StillWork()
    {
        var app = await OpenWithPlanAsync(Time);

        await Assert.ThrowsAsync<IdentityFeedException>(() => ReadPurgesAsync(app, long.MaxValue));

        Assert.Empty(await ReadPurgesAsync(app, 0));
    }

    private static async Task PurgeOriginalsAsync(TestApp app, string tenant, int count)
    {
        for (var version = 0; version < count; version++)
            await app.Originals.PurgeAsync(Edge, [new(tenant, "original:///a.jpg", $"{version}")], Cancel);
    }

    private static async Task<CachePurge> PurgeAsync(TestApp app, string tenant, string? source) => AssertSuccess(
        await app.Purges.AddAsync(TestApp.Actor, tenant, new() { Source = source }, isRateLimited: false, Cancel));

    private static async Task<IReadOnlyList<CachePurge>> ReadPurgesAsync(TestApp app, long after) =>
        (await app.PurgeFeed.GetPurgesAsync(Edge, after, TimeSpan.Zero, Cancel)).Purges;
}
