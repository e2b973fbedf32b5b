using Millrace.Core.Identity;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Following;

public sealed class IdentityFollowerTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly MemoryFeed _feed = new();

    public IdentityFollowerTests() =>
        _feed.Put(Accounts.Plan, Accounts.Tenant("t"), Accounts.Key(1, "t"));

    private (string, string) Folder => ("Identity:Folder", _folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Start_WithManagement_LoadsSnapshotThenAppliesChanges()
    {
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(1, KeyStatus.Live);

        _feed.Put(Accounts.Key(2, "t"));
        await follower.UntilAsync(2, KeyStatus.Live);
        _feed.Put(Accounts.Tenant("t", TenantState.Suspended));
        await follower.UntilAsync(2, KeyStatus.Suspended);
        _feed.Put(Accounts.Tenant("t"), Accounts.Key(1, "t") with { IsRemoved = true });
        await follower.UntilAsync(1, KeyStatus.Void);

        Assert.Equal(KeyStatus.Live, follower.GetStatus(2));
        Assert.Equal(1, _feed.Snapshots);
    }

    [Fact]
    public async Task Start_WithoutManagementOrSnapshotFile_HasNoDataUntilManagementIsUp()
    {
        _feed.IsDown = true;
        await using var follower = await Follower.StartAsync(_feed);
        await Wait.UntilAsync(() => _feed.ChangeCalls == 0, "no changes have been requested");
        Assert.Equal(IdentityFreshness.Unknown, follower.Cache.Freshness);

        _feed.IsDown = false;

        await follower.UntilAsync(1, KeyStatus.Live);
        Assert.Equal(IdentityFreshness.Fresh, follower.Cache.Freshness);
    }

    [Fact]
    public async Task Follow_WhenFeedThrowsUnexpectedly_ServesCachedDataAndRecovers()
    {
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(1, KeyStatus.Live);
        _feed.Bug = new InvalidOperationException("Injected fault.");
        _feed.Put(Accounts.Key(2, "t"));
        var calls = _feed.ChangeCalls;

        await Wait.UntilAsync(() => follower.IsStopping || _feed.ChangeCalls > calls + 2, "the follower retries");

        Assert.False(follower.IsStopping);
        Assert.Equal(KeyStatus.Live, follower.GetStatus(1));
        _feed.Bug = null;
        await follower.UntilAsync(2, KeyStatus.Live);
    }

    [Fact]
    public async Task Start_WithoutManagement_LoadsSnapshotFile()
    {
        await using (var first = await Follower.StartAsync(_feed, null, Folder))
        {
            await first.UntilAsync(1, KeyStatus.Live);
        }
        _feed.IsDown = true;

        await using var follower = await Follower.StartAsync(_feed, null, Folder);

        Assert.Equal(KeyStatus.Live, follower.GetStatus(1));
        Assert.Equal(1, _feed.Snapshots);
        _feed.Put(Accounts.Key(2, "t"));
        _feed.IsDown = false;
        await follower.UntilAsync(2, KeyStatus.Live);
        Assert.Equal(1, _feed.Snapshots);
    }

    [Fact]
    public async Task Start_WithCorruptSnapshotFile_FetchesSnapshotAndRewritesFile()
    {
        await using (var first = await Follower.StartAsync(_feed, null, Folder))
        {
            await first.UntilAsync(1, KeyStatus.Live);
        }
        var bytes = await File.ReadAllBytesAsync(_folder["identity.copy"], TestContext.Current.CancellationToken);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(_folder["identity.copy"], bytes, TestContext.Current.CancellationToken);

        await using (var second = await Follower.StartAsync(_feed, null, Folder))
        {
            await second.UntilAsync(1, KeyStatus.Live);
        }

        Assert.Equal(2, _feed.Snapshots);
        _feed.IsDown = true;
        await using var third = await Follower.StartAsync(_feed, null, Folder);
        Assert.Equal(KeyStatus.Live, third.GetStatus(1));
    }

    [Fact]
    public async Task Follow_WhenSnapshotIsInterrupted_KeepsCachedDataAndRetries()
    {
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(1, KeyStatus.Live);
        (_feed.PageEntries, _feed.BreaksAfter) = (1, 2);
        var before = _feed.Snapshots;

        _feed.ForgottenBelow = long.MaxValue;
        await Wait.UntilAsync(() => _feed.Snapshots > before, "a snapshot is requested");
        Assert.Equal(KeyStatus.Live, follower.GetStatus(1));

        (_feed.BreaksAfter, _feed.ForgottenBelow) = (null, 0);
        _feed.Put(Accounts.Key(2, "t"));
        await follower.UntilAsync(2, KeyStatus.Live);
    }

    [Fact]
    public async Task Follow_WithHundredThousandChanges_AppliesAll()
    {
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(1, KeyStatus.Live);

        _feed.Put(Enumerable.Range(2, 100_000).Select(key => Accounts.Key(key, "t")));

        await follower.UntilAsync(100_001, KeyStatus.Live);
        await Wait.UntilAsync(() => follower.Cache.Table!.AppliedRevision == _feed.Revision, "all pages are applied");
        Assert.Equal(100_003, follower.Cache.Table!.Count);
        Assert.Equal(1, _feed.Snapshots);
    }

    [Fact]
    public async Task Follow_WhenDigestDiffers_LoadsSnapshot()
    {
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(1, KeyStatus.Live);

        // Adds a key without a change entry, as a fault on either side could.
        _feed.Corrupt(Accounts.Key(5, "t"));

        await follower.UntilAsync(5, KeyStatus.Live);
        Assert.True(_feed.Snapshots >= 2);
    }

    [Fact]
    public async Task Follow_WhenManagementIsRolledBack_DiscardsOldTable()
    {
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(1, KeyStatus.Live);

        _feed.LoseAllData();
        _feed.Put(Accounts.Plan, Accounts.Key(9, "t"));

        await Wait.UntilAsync(() => follower.GetStatus(1) == KeyStatus.Absent, "the old table is replaced");
    }

    [Theory]
    [InlineData("0.5", false)]
    [InlineData("0", true)]
    public async Task Follow_WhenSnapshotIsMuchSmaller_AcceptsItOnlyIfConfigured(string share, bool believes)
    {
        _feed.Put(Enumerable.Range(2, 100).Select(key => Accounts.Key(key, "t")));
        await using var follower = await Follower.StartAsync(_feed, null, ("Identity:SnapshotShareMin", share));
        await follower.UntilAsync(101, KeyStatus.Live);
        var before = _feed.Snapshots;

        _feed.LoseAllData();
        _feed.Put(Accounts.Plan, Accounts.Tenant("t"), Accounts.Key(1000, "t"));
        await Wait.UntilAsync(
            () => _feed.Snapshots > before + 1 || follower.Cache.Table!.Count < 10, "the snapshot is read");

        Assert.Equal(believes ? KeyStatus.Absent : KeyStatus.Live, follower.GetStatus(101));
        Assert.Equal(believes ? KeyStatus.Live : KeyStatus.Absent, follower.GetStatus(1000));
    }

    [Fact]
    public async Task Follow_WhileSnapshotsAreRejected_AgesDataAndBacksOff()
    {
        _feed.Put(Enumerable.Range(2, 100).Select(key => Accounts.Key(key, "t")));
        await using var follower = await Follower.StartAsync(_feed, null, ("Identity:Wait", "00:00:00.050"));
        await follower.UntilAsync(101, KeyStatus.Live);
        var before = _feed.Snapshots;

        _feed.LoseAllData();
        await Wait.UntilAsync(() => follower.Cache.Age > TimeSpan.FromSeconds(4), "the data is four seconds old");

        Assert.InRange(_feed.Snapshots - before, 1, 8);
        Assert.Equal(KeyStatus.Live, follower.GetStatus(101));
    }

    [Fact]
    public async Task Follow_WhileSnapshotsFail_KeepsApplyingChanges()
    {
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(1, KeyStatus.Live);
        _feed.BreaksAfter = 0;
        var before = _feed.Snapshots;
        // Adds a key without a change entry, so that the digests differ and a snapshot is needed.
        _feed.Corrupt(Accounts.Key(5, "t"));
        await Wait.UntilAsync(() => _feed.Snapshots > before, "a snapshot is requested");

        _feed.Put(Accounts.Key(2, "t"));

        await follower.UntilAsync(2, KeyStatus.Live);
        Assert.Equal(KeyStatus.Absent, follower.GetStatus(5));
    }

    [Fact]
    public async Task Follow_WhenManagementIsRepairedAfterRejectedSnapshot_Resumes()
    {
        _feed.Put(Enumerable.Range(2, 100).Select(key => Accounts.Key(key, "t")));
        await using var follower = await Follower.StartAsync(_feed);
        await follower.UntilAsync(101, KeyStatus.Live);
        var before = _feed.Snapshots;
        _feed.LoseAllData();
        await Wait.UntilAsync(() => _feed.Snapshots > before + 1, "the snapshot is read");

        _feed.Put(Accounts.Plan, Accounts.Tenant("t"));
        _feed.Put(Enumerable.Range(1, 200).Select(key => Accounts.Key(key, "t")));

        await follower.UntilAsync(200, KeyStatus.Live);
    }

    [Fact]
    public async Task Follow_WithTooManyTombstones_LoadsNewSnapshot()
    {
        await using var follower = await Follower.StartAsync(_feed, null, ("Identity:RemovedMax", "10"));
        await follower.UntilAsync(1, KeyStatus.Live);

        _feed.Put(Enumerable.Range(10, 20).Select(key => Accounts.Key(key, "t") with { IsRemoved = true }));

        await Wait.UntilAsync(() => _feed.Snapshots >= 2, "a second snapshot is read");
        await Wait.UntilAsync(() => follower.Cache.Table!.TombstoneCount == 0, "no tombstones remain");
        Assert.Equal(KeyStatus.Live, follower.GetStatus(1));
    }

    [Fact]
    public async Task Follow_DuringManagementOutage_ServesCachedData()
    {
        await using var follower = await Follower.StartAsync(_feed, null, ("Identity:Wait", "00:00:00.050"));
        await follower.UntilAsync(1, KeyStatus.Live);

        _feed.IsDown = true;
        var calls = _feed.ChangeCalls;
        await Wait.UntilAsync(() => _feed.ChangeCalls > calls + 3, "the follower retries");
        Assert.Equal(KeyStatus.Live, follower.GetStatus(1));

        _feed.IsDown = false;
        _feed.Put(Accounts.Key(2, "t"));
        await follower.UntilAsync(2, KeyStatus.Live);
    }

    [Fact]
    public async Task Start_WhenClockWasSetBack_HasNonNegativeAge()
    {
        await using (var first = await Follower.StartAsync(_feed, null, Folder))
        {
            await first.UntilAsync(1, KeyStatus.Live);
        }
        _feed.IsDown = true;
        var back = new ShiftedTime();
        back.Shift(-TimeSpan.FromDays(1));

        await using var follower = await Follower.StartAsync(_feed, back, Folder);

        Assert.InRange(follower.Cache.Age!.Value, TimeSpan.Zero, Wait.DefaultTimeout);
    }

    [Fact]
    public async Task Start_BeyondMaxStaleness_FailsClosed()
    {
        await using (var first = await Follower.StartAsync(_feed, null, Folder))
        {
            await first.UntilAsync(1, KeyStatus.Live);
        }
        _feed.IsDown = true;
        var later = new ShiftedTime();
        later.Shift(TimeSpan.FromHours(2));

        await using var follower = await Follower.StartAsync(
            _feed, later, Folder, ("Identity:MaxStaleness", "01:00:00"));
        Assert.Equal(IdentityFreshness.TooOld, follower.Cache.Freshness);

        _feed.IsDown = false;
        await Wait.UntilAsync(() => follower.Cache.Freshness == IdentityFreshness.Fresh, "the data is fresh");
    }

    [Fact]
    public async Task Age_WhenWallClockJumps_IsUnaffected()
    {
        var time = new ShiftedTime();
        await using var follower = await Follower.StartAsync(_feed, time);
        await follower.UntilAsync(1, KeyStatus.Live);

        time.Shift(TimeSpan.FromDays(3));
        Assert.InRange(follower.Cache.Age!.Value, TimeSpan.Zero, Wait.DefaultTimeout);
        time.Shift(-TimeSpan.FromDays(6));
        Assert.InRange(follower.Cache.Age!.Value, TimeSpan.Zero, Wait.DefaultTimeout);
    }
}
