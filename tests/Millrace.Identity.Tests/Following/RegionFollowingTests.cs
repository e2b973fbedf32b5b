using Millrace.Core.Identity;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Following;

/// <summary>Tests how a feed reader receives and retains the information about regions.</summary>
public sealed class RegionFollowingTests : IDisposable
{
    private static readonly RegionInfo Eu = new("eu", new Uri("https://eu.example.com"));
    private static readonly RegionInfo Us = new("us", new Uri("https://us.example.com"));

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-regions-").FullName;
    private readonly MemoryFeed _feed = new();

    public RegionFollowingTests() => _feed.Put(Accounts.Plan, Accounts.Tenant("a"), Accounts.Key(1, "a"));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Restart_WhileManagementIsDown_RetainsTheRegionsAndTheEdgeCount()
    {
        _feed.Regions = [Eu, Us];
        _feed.Put(Accounts.Tenant("a") with { Extras = new TenantExtras { Regions = ["eu"] } });
        await RunUntilAsync(follower => follower.Cache.Table is not null);
        _feed.LiveEdges = 3;
        await RunUntilAsync(follower => follower.Cache.LiveEdges == 3);
        _feed.IsDown = true;

        await using var restarted = await StartAsync();

        Assert.Equal((3, "eu"), (restarted.Cache.LiveEdges, restarted.Regions.LocalName));
        Assert.Equal([Eu, Us], restarted.Regions.Regions);
        Assert.Equal(["eu"], restarted.Cache.GetExtras("a")!.Regions);
    }

    // Release 0.2 saves neither the reader's region nor the tenants' regions, and the digest does not reveal that.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_WithASnapshotFileOfAnotherRegionOrRelease_LoadsANewSnapshot(bool hadRegion)
    {
        _feed.Regions = hadRegion ? [Us] : null;
        await RunUntilAsync(follower => follower.Cache.Table is not null);
        _feed.Regions = [Eu];

        await RunUntilAsync(follower => follower.Cache.Table!.RegionView.ReaderRegion == "eu");

        Assert.Equal(2, _feed.Snapshots);
    }

    [Fact]
    public async Task Follow_WhenTheCredentialIsRejected_LogsOneErrorAndKeepsServing()
    {
        await using var follower = await StartAsync();
        await follower.UntilAsync(1, KeyStatus.Live);

        _feed.Bug = new IdentityFeedException("wrong-region") { IsCredentialRejected = true };
        var calls = _feed.ChangeCalls;
        await Wait.UntilAsync(() => _feed.ChangeCalls >= calls + 3, "the follower has retried");

        Assert.Contains("wrong-region", Assert.Single(follower.Errors), StringComparison.Ordinal);
        Assert.Equal(KeyStatus.Live, follower.GetStatus(1));
        Assert.Equal(["management"], follower.Acceptance.RejectedBy);
        Assert.Null(follower.Acceptance.NotReadyReason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_WithASnapshotFile_IsReadyIfManagementIsDownButNotIfItRejects(bool isRejected)
    {
        await RunUntilAsync(follower => follower.Cache.Table is not null);
        _feed.Bug = new IdentityFeedException("failed") { IsCredentialRejected = isRejected };
        var calls = _feed.ChangeCalls;

        await using var restarted = await StartAsync();
        await Wait.UntilAsync(() => _feed.ChangeCalls >= calls + 3, "the follower has retried");

        Assert.NotNull(restarted.Cache.Table);
        Assert.Equal(isRejected, restarted.Acceptance.NotReadyReason is not null);
        _feed.Bug = null;
        await Wait.UntilAsync(() => restarted.Acceptance.NotReadyReason is null, "management accepts the process");
    }

    private Task<Follower> StartAsync() => Follower.StartAsync(
        _feed, null, ("Identity:Folder", _folder), ("Metering:Region", "eu"), ("Identity:Wait", "00:00:00.100"));

    private async Task RunUntilAsync(Func<Follower, bool> condition)
    {
        await using var follower = await StartAsync();
        await Wait.UntilAsync(() => condition(follower), "the follower has the expected data");
    }
}
