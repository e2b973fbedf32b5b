using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

/// <summary>The trash keeps every entry for its period, and counts as stored bytes above its allowance.</summary>
public sealed class TrashPeriodTests
{
    private static readonly DateOnly FirstDay = new(2026, 3, 1);

    private readonly LibraryHarness _harness = new();

    [Fact]
    public async Task Library_ThatIsReplacedTwice_KeepsAllVersions_AndPaysForTheExcessUntilItExpires()
    {
        for (var version = 0; version < 3; version++)
        {
            await StoreAsync(files: 4, version);
            _harness.Time.Advance(TimeSpan.FromDays(1));
        }

        Assert.Equal(8, (await _harness.ListTrashAsync()).Count);
        Assert.Equal((80 * MiB, 8 + 4), ((await _harness.ReadBytesAsync()).Bytes, _harness.Count("/contents/")));
        for (var day = 3; day < 10; day++)
        {
            await _harness.Open().Sweep.ExpireTrashAsync(Cancel);
            _harness.Time.Advance(TimeSpan.FromDays(1));
        }
        Assert.Equal([40, 40, 80, 80, 80, 80, 80, 80, 80, 40, 40], await ReadPeaksAsync(11));
    }

    [Fact]
    public async Task DeletingEverything_IsFree_AndOnlyLiveBytesRaiseTheAllowance()
    {
        await StoreAsync(files: 5, version: 0);
        _harness.Time.Advance(TimeSpan.FromDays(2));
        for (var i = 0; i < 5; i++) await _harness.TrashAsync($"{i}");
        _harness.Time.Advance(TimeSpan.FromDays(2));

        for (var version = 1; version < 8; version++)
        {
            await StoreAsync(files: 1, version);
            await _harness.TrashAsync("0");
        }

        Assert.Equal([50, 50, 50, 0, 70, 70], await ReadPeaksAsync(6));
    }

    [Fact]
    public async Task SmallLibrary_HasAnAllowanceOf32MiB()
    {
        for (var version = 0; version < 5; version++) await StoreAsync(files: 1, version);

        Assert.Equal([10 + 8], await ReadPeaksAsync(1));
    }

    [Fact]
    public async Task Limit_RejectsUploads_ButNoDeletionAndNoRestoreThatAddsNothing()
    {
        var (library, limited) = (_harness.Open(), Trashing with { StoredBytesMax = 45 * MiB });
        await StoreAsync(files: 4, version: 0);
        await StoreAsync(files: 4, version: 1);

        var replacement = await PutAsync(library, "0", Fill(2, 10 * MiB), limited);
        var oldest = (await _harness.ListTrashAsync())[^1];
        var exchange = await new OriginalRestorer(library).RestoreAsync(Tenant, oldest, "0", true, limited, Cancel);
        var deletion = await library.DeleteAsync(Tenant, "1", limited with { StoredBytesMax = 0 }, Cancel);
        var addition = await PutAsync(library, "new", Fill(2, 10 * MiB), limited);
        await library.Trash.RemoveAsync(Tenant, [(await _harness.ListTrashAsync())[0].Id], Limit);
        var afterEmptying = await PutAsync(library, "new", Fill(2, 10 * MiB), limited);

        Assert.Equal(
            "LimitExceeded Written Written LimitExceeded Written",
            $"{replacement.Status} {exchange.Status} {deletion.Status} {addition.Status} {afterEmptying.Status}");
    }

    [Fact]
    public async Task Limit_OfConcurrentReplacementsOnSeveralServers_IsExact()
    {
        var limited = Trashing with { StoredBytesMax = 50 * MiB };
        await StoreAsync(files: 4, version: 0);

        var results = await Task.WhenAll(Enumerable.Range(1, 8).Select(
            version => PutAsync(_harness.Open(), $"{version % 4}", Fill(version, 10 * MiB), limited)));

        Assert.Equal(5, results.Count(result => result.Status == WriteStatus.Written));
    }

    [Fact]
    public async Task LowDisk_RemovesNoEntry()
    {
        _harness.Store.CapacityBytes = MiB;
        for (var version = 0; version < 4; version++)
        {
            await PutAsync(_harness.Open(), "a", Fill(version, 100), Trashing);
            _harness.Time.Advance(TimeSpan.FromMinutes(1));
            await _harness.Open().Sweep.FreeSpaceAsync(Limit, Cancel);
        }

        Assert.Equal((3, 4), ((await _harness.ListTrashAsync()).Count, _harness.Count("/contents/")));
    }

    [Fact]
    public async Task Transfer_MovesTheAllowanceForOnePeriod()
    {
        var target = new LibraryHarness();
        await StoreAsync(files: 6, version: 0);
        for (var i = 0; i < 6; i++) await _harness.TrashAsync($"{i}");
        var transfer = new OriginalTransfer(_harness.Open(), target.Open());

        for (var run = 0; run < 2; run++) await transfer.PrepareTrashAsync(Tenant, Cancel);
        await foreach (var entry in _harness.Open().Trash.ListAllAsync(Tenant, Cancel))
            Assert.Null(await transfer.MoveAsync(Tenant, entry, Cancel));
        target.Time.Advance(TimeSpan.FromDays(1));
        foreach (var text in (string[])["1", "2"]) await PutAsync(target.Open(), "small", text, Trashing);

        var stored = await target.ReadBytesAsync();
        Assert.Equal(7, (await target.ListTrashAsync()).Count);
        Assert.Equal((0, 2), (stored.GetPeak(FirstDay), stored.GetPeak(FirstDay.AddDays(1))));
        target.Time.Advance(TimeSpan.FromDays(7));
        await target.Open().Sweep.ExpireTrashAsync(Cancel);
        Assert.Equal(1, await target.Open().Trash.ReadPeakAsync(Tenant, Cancel));
    }

    private async Task StoreAsync(int files, int version)
    {
        for (var i = 0; i < files; i++) await PutAsync(_harness.Open(), $"{i}", Fill(version, 10 * MiB), Trashing);
    }

    private async Task<IEnumerable<long>> ReadPeaksAsync(int days)
    {
        var stored = await _harness.ReadBytesAsync();
        return Enumerable.Range(0, days).Select(day => stored.GetPeak(FirstDay.AddDays(day)) / MiB);
    }
}
