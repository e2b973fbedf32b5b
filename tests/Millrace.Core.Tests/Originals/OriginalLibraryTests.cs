using System.Globalization;
using Millrace.Core.Originals;
using Millrace.Originals;
using Millrace.Testing;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

public sealed class OriginalLibraryTests
{
    private readonly LibraryHarness _harness = new();

    [Fact]
    public async Task RandomWrites_OnSeveralServersWithSweeps_MatchADictionary()
    {
        var (random, model) = (new Random(37), new SortedDictionary<string, string>(StringComparer.Ordinal));
        OriginalLibrary[] servers = [_harness.Open(), _harness.Open(), _harness.Open()];
        for (var step = 0; step < 800; step++)
        {
            var (server, path) = (servers[random.Next(3)], $"{"aé/"[..random.Next(4)]}{random.Next(60)} %.jpg");
            if (random.Next(10) < (step < 500 ? 1 : 9))
            {
                Assert.Equal(model.Remove(path), (await DeleteAsync(server, path)).Status == WriteStatus.Written);
                continue;
            }
            await PutAsync(server, path, model[path] = new string('x', random.Next(1, 50)));
            if (step % 70 == 0) await _harness.CollectAllAsync();
        }
        await _harness.CollectAllAsync();

        foreach (var prefix in new[] { "", "a", "aé", "aé/", "aé/1", "b" })
        {
            Assert.Equal(
                model.Keys.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)),
                await ListAsync(_harness.Open(), prefix, 7));
        }
        foreach (var (path, text) in model) Assert.Equal(text, await ReadAsync(servers[0], path));
        var stored = await _harness.ReadBytesAsync();
        Assert.Equal((model.Values.Sum(text => text.Length), model.Count), (stored.Bytes, stored.Count));
        Assert.Equal((model.Count, 1), (_harness.Count("/contents/"), _harness.Count("/commits/")));
    }

    [Fact]
    public async Task IfMatch_WithCompetingServers_LosesNoUpdate()
    {
        await PutAsync(_harness.Open(), "counter", "0");
        _harness.Store.OnPut = async _ => await Task.Yield();

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => IncrementAsync(_harness.Open(), 20)));

        Assert.Equal("80", await ReadAsync(_harness.Open(), "counter"));
        await _harness.CollectAllAsync();
        Assert.Equal(1, _harness.Count("/contents/"));
    }

    [Fact]
    public async Task Conditions_WhenAllWritersPassTheFirstCheck_AreEvaluatedAgainAtTheCommit()
    {
        var create = new WriteConditions { IfNoneMatch = [WriteConditions.Any] };
        var limited = new WriteConditions { StoredBytesMax = 35 };

        Assert.Equal(1, await RaceAsync((server, _) => PutAsync(server, "one", "12345", create)));
        Assert.Equal(3, await RaceAsync((server, i) => PutAsync(server, $"{i}", "1234567890", limited)));

        Assert.Equal((35, 4), ((await _harness.ReadBytesAsync()).Bytes, _harness.Count("/contents/")));
        var smaller = await PutAsync(_harness.Open(), "one", "1", limited with { StoredBytesMax = 0 });
        Assert.Equal(WriteStatus.Written, smaller.Status);
    }

    [Theory]
    [InlineData(3_000)]
    [InlineData(10)]
    public Task List_ReadsFewObjectsPerPage(int count) => AssertPageCostAsync(count);

    [Fact]
    [Trait("Length", "long")]
    public Task List_WithVeryManyOriginals_ReadsFewObjectsPerPage() => AssertPageCostAsync(1_000_000);

    [Fact]
    public async Task FindRecent_NoticesNewPathsImmediatelyAndChangesAfterTheInterval()
    {
        var (first, reader, interval) = (_harness.OpenAll(), _harness.OpenAll(), TimeSpan.FromSeconds(1));
        var writer = first.All[0];
        await PutAsync(writer, "a", "1");
        Assert.Equal(1, await FindAsync(reader, "a"));
        await PutAsync(writer, "a", "22");
        Assert.Equal((2, 1), (await FindAsync(first, "a"), await FindAsync(reader, "a")));

        _harness.Time.Advance(interval);
        Assert.Equal(2, await FindAsync(reader, "a"));
        await PutAsync(writer, "b", "333");
        Assert.Equal(3, await FindAsync(reader, "b"));
        _harness.Store.Failure = new StoreFailure(0, Happens: false, Lasts: true);
        _harness.Time.Advance(interval);
        Assert.Equal(3, await FindAsync(reader, "b"));

        async Task<long> FindAsync(OriginalLibraries server, string path) =>
            (await server.Open(Owner).FindRecentAsync(path, interval, Cancel))!.Stored.Bytes;
    }

    [Fact]
    public async Task StoredBytes_HaveThePeakOfEachDayAndCarryTheLevelForward()
    {
        var (library, first) = (_harness.Open(), new DateOnly(2026, 3, 1));
        await PutAsync(library, "a", "1234567890");
        await PutAsync(library, "a", "1234");
        _harness.Time.Advance(TimeSpan.FromDays(2));
        await DeleteAsync(library, "a");
        _harness.Time.Advance(TimeSpan.FromDays(2));
        await PutAsync(library, "b", "12");
        await _harness.CollectAllAsync();

        var stored = await _harness.ReadBytesAsync();

        Assert.Equal([0, 10, 4, 4, 0, 2, 2], Enumerable.Range(-1, 7).Select(i => stored.GetPeak(first.AddDays(i))));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/a")]
    [InlineData("a/")]
    [InlineData("a//b")]
    [InlineData("a/./b")]
    [InlineData("../b")]
    [InlineData("a\\b")]
    [InlineData("a\nb")]
    public void Path_Malformed_IsRejected(string path) => Assert.NotNull(OriginalPath.Check(path));

    [Fact]
    public void Path_IsLimitedInBytesAndMustBeUnicode()
    {
        Assert.Null(OriginalPath.Check(new string('é', 512)));
        Assert.NotNull(OriginalPath.Check(new string('é', 512) + "a"));
        Assert.NotNull(OriginalPath.Check("a\ud800"));
    }

    private static async Task IncrementAsync(OriginalLibrary library, int times)
    {
        while (times > 0)
        {
            var seen = (await library.FindAsync(Tenant, "counter", Cancel))!;
            await using var file = await library.OpenAsync(Tenant, seen, null, Cancel);
            using var reader = new StreamReader(file.Content);
            var next = int.Parse(await reader.ReadToEndAsync(Cancel), CultureInfo.InvariantCulture) + 1;
            var result = await PutAsync(library, "counter", $"{next}", new() { IfMatch = [seen.ETag] });
            if (result.Status == WriteStatus.Written) times--;
        }
    }

    // Starts eight writes on four servers, none of which can commit before all have begun. Returns the successes.
    private async Task<int> RaceAsync(Func<OriginalLibrary, int, Task<WriteResult>> write)
    {
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _harness.Store.OnPut = _ => start.Task;
        var servers = Enumerable.Range(0, 4).Select(_ => _harness.Open()).ToList();
        var writes = Enumerable.Range(0, 8).Select(i => write(servers[i % 4], i)).ToList();
        start.SetResult();
        return (await Task.WhenAll(writes)).Count(result => result.Status == WriteStatus.Written);
    }

    // The index is built directly, because the test needs no files.
    private async Task AssertPageCostAsync(int count)
    {
        var (store, time) = (_harness.Store, _harness.Time);
        var (log, tree) = (new CommitLog(store), new IndexTree(store));
        var writer = new IndexWriter(store, log, new(log, new(store, time), time), tree, new(store, log, tree), time);
        var sample = (await PutAsync(_harness.Open(), "sample", "1")).After!;
        foreach (var paths in Enumerable.Range(0, count).Select(i => $"photos/{i:D7}").Chunk(5_000))
        {
            await writer.CommitAsync(Tenant, async (editor, canceled) =>
            {
                foreach (var path in paths)
                    await editor.ApplyAsync(new(default, path, sample with { Path = path }, new()), canceled);
            });
        }
        var gets = store.Gets;

        var page = await _harness.Open().ListAsync(Tenant, new("photos/", $"photos/{count / 2:D7}", 100), Cancel);

        Assert.Equal(Math.Min(100, (count / 2) - 1), page.Originals.Count);
        Assert.Equal(($"photos/{(count / 2) + 1:D7}", count + 1), (page.Originals[0].Path, page.StoredCount));
        Assert.InRange(store.Gets - gets, 1, 10);
    }
}
