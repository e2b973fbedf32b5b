using Millrace.Core.Identity;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Following;

/// <summary>
/// Tests replication when data changes during a snapshot or the management database is restored from a backup. The
/// digest interval is too long for a digest check to repair anything in these tests.
/// </summary>
public sealed class BackupRestoreTests : IDisposable
{
    private static readonly (string, string) NoDigests = ("Identity:DigestInterval", "01:00:00");
    private readonly TemporaryDirectory _folder = new();
    private readonly MemoryFeed _feed = new() { History = "3-a" };

    public BackupRestoreTests() =>
        _feed.Put(Accounts.Plan, Accounts.Tenant("t"), Accounts.Key(1, "t"), Accounts.Key(7, "t"));

    private (string, string) Folder => ("Identity:Folder", _folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Snapshot_WhenKeyIsRevokedAfterItsPageWasRead_AppliesRevocation()
    {
        _feed.PageEntries = 1;
        _feed.AfterPage = page =>
        {
            if (page == 2) _feed.Put(Accounts.Key(1, "t") with { IsRemoved = true });
        };

        await using var follower = await Follower.StartAsync(_feed, null, NoDigests);

        await follower.UntilAsync(1, KeyStatus.Void);
        Assert.Equal(KeyStatus.Live, follower.GetStatus(7));
        Assert.Equal(1, _feed.Snapshots);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(6)]
    public async Task Follow_AfterRestore_LoadsRestoredDataAtAnyRevision(int changes)
    {
        await using var follower = await Follower.StartAsync(_feed, null, NoDigests);
        await follower.UntilAsync(1, KeyStatus.Live);

        RestoreBackup(changes);

        await follower.UntilAsync(1, KeyStatus.Absent);
        await follower.UntilAsync(9, KeyStatus.Live);
    }

    [Theory]
    [InlineData("3-a")]
    [InlineData(null)]
    public async Task Start_WithSnapshotFileFromBeforeRestore_LoadsRestoredData(string? history)
    {
        // A snapshot file without a history marker is one written by the first release.
        _feed.History = history;
        await using (var first = await Follower.StartAsync(_feed, null, Folder, NoDigests))
        {
            await first.UntilAsync(1, KeyStatus.Live);
        }

        RestoreBackup(changes: 1);
        await using var follower = await Follower.StartAsync(_feed, null, Folder, NoDigests);

        await follower.UntilAsync(1, KeyStatus.Absent);
        await follower.UntilAsync(9, KeyStatus.Live);
    }

    [Fact]
    public async Task Follow_WhenRestoreLacksLookedUpKey_RemovesKey()
    {
        _feed.DeliversChanges = false;
        await using var follower = await Follower.StartAsync(_feed, null, NoDigests);
        await follower.UntilAsync(1, KeyStatus.Live);
        _feed.Put(Accounts.Key(2, "t"));
        await follower.Lookup.LookUpAsync(Accounts.Hash(2), TestContext.Current.CancellationToken);
        Assert.Equal(KeyStatus.Live, follower.GetStatus(2));

        // The backup ends at the follower's last replicated revision, so it belongs to the same history.
        _feed.LoseAllData();
        _feed.Put(Accounts.Plan, Accounts.Tenant("t"), Accounts.Key(1, "t"), Accounts.Key(7, "t"));
        _feed.DeliversChanges = true;

        await follower.UntilAsync(2, KeyStatus.Absent);
        Assert.Equal(KeyStatus.Live, follower.GetStatus(1));
    }

    // Simulates a restore with a new history of three changes plus the given number. The old history had four.
    private void RestoreBackup(int changes)
    {
        _feed.IsDown = true;
        _feed.LoseAllData();
        _feed.History = "2-b";
        _feed.Put(Accounts.Plan, Accounts.Tenant("t"), Accounts.Key(9, "t"));
        for (var change = 0; change < changes; change++) _feed.Put(Accounts.Tenant("t"));
        _feed.IsDown = false;
    }
}
