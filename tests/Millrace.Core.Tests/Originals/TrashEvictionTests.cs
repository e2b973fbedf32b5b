using System.Text;
using System.Text.Json.Nodes;
using Millrace.Core.Originals;
using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

public sealed class TrashEvictionTests
{
    private static readonly WriteConditions Small = Trashing with { Garbage = new(40, TimeSpan.Zero) };

    private readonly LibraryHarness _harness = new();

    [Fact]
    public async Task Replacements_OfOnePath_EvictItsIntermediateVersionsBeforeOlderEntries()
    {
        var (library, limited) = (_harness.Open(), Trashing with { Garbage = new(10_000_000, TimeSpan.Zero) });
        await Task.WhenAll(Enumerable.Range(0, 70).Select(i => PutAsync(library, $"{i}", Fill(1, 100_000))));
        await Task.WhenAll(Enumerable.Range(0, 70).Select(i => library.DeleteAsync(Tenant, $"{i}", Trashing, Cancel)));

        for (var i = 0; i < 6; i++)
        {
            await PutAsync(_harness.Open(), "avatar", Fill(i, 1_500_000 - i), limited);
            _harness.Time.Advance(TimeSpan.FromSeconds(1));
        }

        var kept = (await _harness.ListTrashAsync()).Where(entry => !entry.IsEvicted).ToList();
        Assert.Equal([1_499_996, 1_500_000, .. Enumerable.Repeat(100_000L, 70)], kept.Select(e => e.Original.Bytes));
        Assert.Equal([1, 1, 1], _harness.Evictions.Select(eviction => eviction.Count));
    }

    [Fact]
    public async Task Eviction_IsReportedOnceWithItsReason_AndExpiryIsNot()
    {
        foreach (var path in (string[])["a", "b", "c"]) await DeleteNewAsync(path, 20);
        _harness.Store.CapacityBytes = MiB;
        await _harness.Open().Sweep.FreeSpaceAsync(Limit, Cancel);
        _harness.Store.CapacityBytes = null;
        await DeleteNewAsync("d", 20);
        await ExpireAsync(days: 8);

        Assert.Equal(
            [new(Tenant, 1, 20, EvictionReason.Limit), new(Tenant, 2, 40, EvictionReason.Disk)], _harness.Evictions);
    }

    [Fact]
    public async Task Records_AreListedOnRequestInOrder_AndExpireWithTheirPeriod()
    {
        foreach (var path in (string[])["a", "b", "b", "b"]) await DeleteNewAsync(path, 13);
        await DeleteNewAsync("c", 13);
        List<string> oldestFirst = [];
        var query = new TrashQuery(Limit: 1) { IncludesEvicted = true, IsOldestFirst = true };
        do
        {
            var page = await _harness.Open().Trash.ListAsync(Tenant, query, Cancel);
            oldestFirst.Add(Describe(page.Entries));
            query = query with { After = page.Next };
        }
        while (query.After is not null);

        Assert.Equal(["-a", "b", "-b", "b", "c"], oldestFirst);
        Assert.Equal("c b -b b -a", Describe(await _harness.ListTrashAsync()));
        Assert.Equal("c b b", Describe((await _harness.Open().Trash.ListAsync(Tenant, new(), Cancel)).Entries));
        await DeleteNewAsync("larger than the trash", 41);
        await ExpireAsync(days: 7);
        Assert.Empty(await _harness.ListTrashAsync());
    }

    [Fact]
    public async Task Records_AboveTheirLimit_LeaveTheLastIdThatIsUnrecorded()
    {
        await DeleteNewAsync("a", 41);
        var first = Assert.Single(await _harness.ListTrashAsync());
        var commit = await new CommitLog(_harness.Store).ReadLatestAsync(Tenant, IndexCommit.None, Cancel);
        var key = OriginalKeys.Node(Tenant, commit.Trash!);
        var state = JsonNode.Parse(_harness.Store.Bytes(key))!;
        state["evicted"]!["count"] = EvictionEditor.RecordsMax;
        _harness.Store.Set(key, Encoding.UTF8.GetBytes(state.ToJsonString()));

        await DeleteNewAsync("b", 41);

        var page = await _harness.Open().Trash.ListAsync(Tenant, new() { IncludesEvicted = true }, Cancel);
        Assert.Equal(("-b", first.Id), (Describe(page.Entries), page.LastUnrecordedId));
    }

    [Fact]
    public async Task Transfer_MovesTheBoundForOnePeriodAndTheRecords_ButNoBilledBytes()
    {
        var target = new LibraryHarness();
        await DeleteNewAsync("evicted", 41);
        for (var i = 0; i < 6; i++) await PutAsync(_harness.Open(), $"{i}", Fill(i, 10 * MiB));
        for (var i = 0; i < 6; i++) await _harness.TrashAsync($"{i}");
        var transfer = new OriginalTransfer(_harness.Open(), target.Open());

        for (var run = 0; run < 2; run++) await transfer.PrepareTrashAsync(Tenant, Cancel);
        await foreach (var entry in _harness.Open().Trash.ListAllAsync(Tenant, Cancel))
            Assert.Null(await transfer.MoveAsync(Tenant, entry, Cancel));
        target.Time.Advance(TimeSpan.FromDays(1));
        foreach (var text in (string[])["1", "2"]) await PutAsync(target.Open(), "small", text, Trashing);

        Assert.Equal("small 5 4 3 2 1 -0 -evicted", Describe(await target.ListTrashAsync()));
        Assert.Equal(60 * MiB, await target.Open().Trash.ReadPeakAsync(Tenant, Cancel));
        Assert.Equal(1, (await target.ReadBytesAsync()).Days.Max(day => day.Peak));
        target.Time.Advance(TimeSpan.FromDays(7));
        await target.Open().Sweep.ExpireTrashAsync(Cancel);
        Assert.Equal(1, await target.Open().Trash.ReadPeakAsync(Tenant, Cancel));
    }

    private static string Describe(IEnumerable<TrashedOriginal> entries) =>
        string.Join(' ', entries.Select(entry => (entry.IsEvicted ? "-" : "") + entry.Original.Path));

    private async Task DeleteNewAsync(string path, int bytes)
    {
        await PutAsync(_harness.Open(), path, Fill(0, bytes));
        await _harness.Open().DeleteAsync(Tenant, path, Small, Cancel);
    }

    private Task ExpireAsync(int days)
    {
        _harness.Time.Advance(TimeSpan.FromDays(days));
        return _harness.Open().Sweep.ExpireTrashAsync(Cancel);
    }
}
