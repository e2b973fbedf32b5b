using System.Text;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Originals;
using Millrace.Testing;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

public sealed class OriginalSweepTests
{
    private readonly LibraryHarness _harness = new();

    [Fact]
    public async Task Replacements_AboveTheGarbageLimit_WaitUntilTheOldestFileCanBeDeleted()
    {
        var (library, file) = (_harness.Open(), new string('x', 100_000));
        var limited = new WriteConditions { Garbage = new(250_000, TimeSpan.FromSeconds(3)) };
        for (var i = 0; i < 4; i++) await PutAsync(library, "a", file + i, limited);

        Assert.Equal(WriteStatus.TooMuchGarbage, (await PutAsync(library, "a", "new", limited)).Status);
        Assert.Equal(4, _harness.Count("/contents/"));
        Assert.Equal(WriteStatus.Written, (await PutAsync(library, "b", "new", limited)).Status);
        _harness.Time.Advance(TimeSpan.FromSeconds(4));
        await PutAsync(library, "a", "new", limited);

        Assert.Equal(("new", 3), (await ReadAsync(_harness.Open(), "a"), _harness.Count("/contents/")));
    }

    [Fact]
    public async Task TinyUploads_WithAGarbageLimit_LeaveFewOutdatedIndexObjects()
    {
        var (library, limited) = (_harness.Open(), new WriteConditions { Garbage = new(500_000, TimeSpan.Zero) });
        for (var i = 0; i < 300; i++)
        {
            await PutAsync(library, $"{i}", "x", limited);
            _harness.Time.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(300, (await ListAsync(_harness.Open(), "", 100)).Count);
        Assert.InRange(_harness.Count("/nodes/"), 1, 50);
    }

    /// <summary>Crashes a replacement and the following sweep before or after each step.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Crash_AtAnyStep_LeavesOneCompleteVersionAndNoGarbage(bool happens)
    {
        var full = _harness.Open();
        await Task.WhenAll(Enumerable.Range(0, 70).Select(i => PutAsync(full, $"{i}", "old")));
        await _harness.CollectAllAsync();
        var (step, isComplete) = (0, false);
        while (!isComplete)
        {
            var harness = Copy(_harness.Store.Keys);
            harness.Store.Failure = new StoreFailure(++step, happens, Lasts: true);
            var failure = await Record.ExceptionAsync(() => PutAsync(harness.Open(), "7", "newer"));
            isComplete = failure is null && await Record.ExceptionAsync(harness.CollectAllAsync) is null;
            harness.Store.Heal();

            var text = await ReadAsync(harness.Open(), "7");
            Assert.True(text == "newer" || (text == "old" && failure is ObjectStoreException), $"Step {step}: {text}");
            await PutAsync(harness.Open(), "7", text!.ToUpperInvariant());
            await harness.CollectAllAsync();
            Assert.Equal((69 * 3) + text.Length, (await harness.ReadBytesAsync()).Bytes);
            Assert.Equal(70, (await ListAsync(harness.Open(), "", 100)).Count);
            Assert.InRange(harness.Count("original-notices/"), 1, 2);
            Assert.Equal(CountOthers(_harness), CountOthers(harness));
        }
        Assert.True(step > 8);

        static int CountOthers(LibraryHarness each) => each.Store.Keys.Count - each.Count("original-notices/");
    }

    [Fact]
    public async Task Backup_CommitsFirstWhileOriginalsAreReplaced_RestoresEveryOriginal()
    {
        var library = _harness.Open();
        await PutAsync(library, "a", "old");
        _harness.Time.Advance(Keep * 2);
        var commit = OriginalKeys.Commit(Tenant, 1);
        var saved = _harness.Store.Bytes(commit)!;

        await PutAsync(library, "a", "new");
        _harness.Time.Advance(Keep - TimeSpan.FromSeconds(1));
        await library.Sweep.CollectAsync(Keep, Cancel);
        var restored = Copy(_harness.Store.Keys.Where(key => key.Contains("/contents/", StringComparison.Ordinal)));
        restored.Store.Set(commit, saved);

        Assert.Equal("old", await ReadAsync(restored.Open(), "a"));
    }

    [Fact]
    public async Task Write_AfterTheSweepDeletedItsCommitNumber_IsNotAcknowledged()
    {
        await PutAsync(_harness.Open(), "a", "1");
        var slow = new CommitLog(_harness.Store);
        var outdated = await slow.ReadLatestAsync(Tenant, IndexCommit.None, Cancel);
        for (var i = 2; i < 5; i++) await PutAsync(_harness.Open(), "a", $"{i}");
        await _harness.CollectAllAsync();

        await Assert.ThrowsAsync<ObjectStoreException>(
            () => slow.TryAppendAsync(Tenant, outdated with { Number = 2 }, Cancel));

        Assert.Equal(4, (await slow.ReadLatestAsync(Tenant, outdated, Cancel)).Number);
    }

    [Fact]
    public async Task Read_WhenASlowSweepStoredAnOutdatedPosition_FindsTheLatestCommit()
    {
        for (var i = 0; i < 9; i++) await PutAsync(_harness.Open(), "a", $"{i}");
        await _harness.CollectAllAsync();
        _harness.Store.Set(OriginalKeys.Collected(Tenant), "2"u8.ToArray());

        Assert.Equal("8", await ReadAsync(_harness.Open(), "a"));
        await DeleteAsync(_harness.Open(), "a");
        await _harness.CollectAllAsync();
        Assert.Equal((0, 1), (_harness.Count("/contents/"), _harness.Count("/commits/")));
    }

    [Fact]
    public async Task Erase_RemovesFilesAndPathsButKeepsUsageAndOtherTenants()
    {
        var library = _harness.Open();
        await Task.WhenAll(Enumerable.Range(0, 70).Select(i => PutAsync(library, $"secret-{i}", "secret")));
        await PutAsync(library, "a", "other", tenant: "bert");
        _harness.Time.Advance(TimeSpan.FromDays(1));

        await library.Sweep.EraseAsync(Tenant, Cancel);

        Assert.All(_harness.Store.Keys, key => Assert.DoesNotContain(
            "secret", Encoding.UTF8.GetString(_harness.Store.Bytes(ObjectKey.Parse(key))!), StringComparison.Ordinal));
        var stored = await _harness.ReadBytesAsync();
        Assert.Equal((0, 420), (stored.Bytes, stored.GetPeak(new(2026, 3, 1))));
        Assert.Equal("other", await ReadAsync(library, "a", "bert"));
        Assert.Equal(["bert"], await library.Sweep.ListTenantsAsync(Cancel).ToListAsync(Cancel));
    }

    [Fact]
    public async Task Erase_FollowedByALateUpload_IsRepeated()
    {
        var library = _harness.Open();
        await library.Sweep.EraseAsync(Tenant, Cancel);

        await PutAsync(library, "late", "1");
        await _harness.CollectAllAsync();

        Assert.Equal([Tenant], await library.Sweep.ListTenantsAsync(Cancel).ToListAsync(Cancel));
        Assert.Equal("1", await ReadAsync(library, "late"));
    }

    [Fact]
    public async Task Sweep_OnAServerWhoseClockIsAhead_KeepsTheFileOfAWriteInFlight()
    {
        _harness.Store.OnPut = key => key == OriginalKeys.Commit(Tenant, 1)
            ? OpenSkewed(days: 1).Sweep.CollectAsync(Keep, Cancel)
            : Task.CompletedTask;

        await PutAsync(_harness.Open(), "a", "new");

        Assert.Equal("new", await ReadAsync(_harness.Open(), "a"));
    }

    [Fact]
    public async Task Sweep_ThatKeepsNoGarbage_KeepsTheFileOfAWriteInFlight()
    {
        _harness.Store.OnPut = async key =>
        {
            if (key != OriginalKeys.Commit(Tenant, 1)) return;
            _harness.Time.Advance(TimeSpan.FromSeconds(10));
            await _harness.Open().Sweep.CollectAsync(TimeSpan.Zero, Cancel);
        };

        await PutAsync(_harness.Open(), "a", "new");

        Assert.Equal("new", await ReadAsync(_harness.Open(), "a"));
    }

    [Fact]
    public async Task Sweep_AfterAWriterWhoseClockWasAhead_StillDeletesReplacedFiles()
    {
        await PutAsync(OpenSkewed(days: 365), "a", "old");
        await _harness.CollectAllAsync();
        await PutAsync(_harness.Open(), "a", "new");

        await _harness.CollectAllAsync();

        Assert.Equal(1, _harness.Count("/contents/"));
    }

    [Fact]
    public async Task Sweep_InterruptedAtAnyStep_DeletesTheFileWithoutAnotherWrite()
    {
        await PutAsync(_harness.Open(), "a", "1");
        await _harness.CollectAllAsync();
        await DeleteAsync(_harness.Open(), "a");
        for (var (step, isComplete) = (1, false); !isComplete; step++)
        {
            var harness = Copy(_harness.Store.Keys);
            harness.Store.Failure = new StoreFailure(step, Happens: false, Lasts: true);
            isComplete = await Record.ExceptionAsync(harness.CollectAllAsync) is null;
            harness.Store.Heal();

            await harness.CollectAllAsync();

            Assert.Equal(0, harness.Count("/contents/"));
        }
    }

    [Fact]
    public async Task Write_SuspendedUntilTheSweepHasAbandonedIt_IsNotCommitted()
    {
        await PutAsync(_harness.Open(), "a", "old");
        _harness.Store.OnPut = key => key.ToString().Contains("/contents/", StringComparison.Ordinal)
            ? _harness.CollectAllAsync()
            : Task.CompletedTask;

        await Assert.ThrowsAsync<ObjectStoreException>(() => PutAsync(_harness.Open(), "a", "new"));

        Assert.Equal("old", await ReadAsync(_harness.Open(), "a"));
    }

    [Fact]
    public async Task Claim_SucceedsOncePerInterval()
    {
        Assert.True(await _harness.Open().Sweep.TryClaimAsync(Keep, Cancel));
        Assert.False(await _harness.Open().Sweep.TryClaimAsync(Keep, Cancel));
        _harness.Time.Advance(Keep);
        Assert.True(await _harness.Open().Sweep.TryClaimAsync(Keep, Cancel));
        Assert.Single(_harness.Store.Keys);
    }

    private OriginalLibrary OpenSkewed(int days) =>
        new(_harness.Store, new FakeTimeProvider(_harness.Time.GetUtcNow().AddDays(days)));

    private LibraryHarness Copy(IEnumerable<string> keys)
    {
        var copy = new LibraryHarness();
        copy.Time.SetUtcNow(_harness.Time.GetUtcNow());
        foreach (var key in keys.Select(ObjectKey.Parse)) copy.Store.Set(key, _harness.Store.Bytes(key)!);
        return copy;
    }
}
