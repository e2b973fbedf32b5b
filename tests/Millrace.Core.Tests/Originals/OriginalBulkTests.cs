using Millrace.Core.Objects;
using Millrace.Originals;
using Millrace.Testing;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

/// <summary>Tests folders, searches, moves and transfers between stores.</summary>
public sealed class OriginalBulkTests
{
    private readonly LibraryHarness _harness = new();

    [Fact]
    public async Task FoldersAndSearches_OfRandomPaths_MatchTheirDefinition()
    {
        var (random, library) = (new Random(4), _harness.Open());
        // The characters around the slash decide where a folder ends.
        string[] names = ["a", "a.", "a0", "a b", "B", "é"];
        var paths = Enumerable.Range(0, 250).Select(_ => string.Join('/', random.GetItems(names, random.Next(1, 5))))
            .Distinct().Order(StringComparer.Ordinal).ToList();
        foreach (var path in paths) await PutAsync(library, path, "x");

        foreach (var (prefix, limit) in new[] { ("", 1), ("a/", 2), ("a", 3), ("é/B/", 100), ("none/", 1) })
        {
            var below = paths.FindAll(path => path.StartsWith(prefix, StringComparison.Ordinal));
            Assert.Equal(
                below.Select(path => path.IndexOf('/', prefix.Length) is >= 0 and var at ? path[..(at + 1)] : path)
                    .Distinct(),
                await ListAsync(library, new(prefix, null, limit) { GroupsFolders = true }));
            var entries = below.SelectMany(OriginalSelection.GetAllOf).Select(each => each.Text).Distinct();
            Assert.Equal(
                entries.Where(path => path.Length > prefix.Length && path.TrimEnd('/').Split('/')[^1] is "B" or "a b"),
                await ListAsync(library, new(prefix, null, limit) { Search = "b" }));
        }
    }

    [Fact]
    public async Task Move_AtTheStorageLimit_KeepsOneFile_AndFailsIfTheSourceChanged()
    {
        var (library, full) = (_harness.Open(), new WriteConditions { StoredBytesMax = 1 });
        var source = (await PutAsync(library, "a", "12345")).After!;

        var (moved, repeated) = (await MoveAsync("b"), await MoveAsync("c"));

        Assert.Equal((WriteStatus.Written, WriteStatus.NotFound), (moved.Status, repeated.Status));
        await _harness.CollectAllAsync();
        Assert.Equal(["b"], await ListAsync(library, "", 9));
        Assert.Equal("12345", await ReadAsync(library, "b"));
        Assert.Equal((5, 1), ((await _harness.ReadBytesAsync()).Bytes, _harness.Count("/contents/")));

        Task<WriteResult> MoveAsync(string path) => library.PutAsync(
            Tenant, OriginalUpload.From(source, path, "12345"u8.ToArray()) with { MovedFrom = source }, full, Cancel);
    }

    [Fact]
    public async Task Transfer_AfterAFailureAtAnyStep_LosesNothingAndCanBeRepeated()
    {
        for (var step = 0; step < 30; step++)
        {
            var (from, to) = (new LibraryHarness(), new LibraryHarness());
            var original = (await PutAsync(from.Open(), "a", "one")).After!;
            to.Store.Failure = new StoreFailure(step / 2, Happens: step % 2 == 0, Lasts: true);

            _ = await Record.ExceptionAsync(MoveAsync);
            to.Store.Heal();
            if (await ReadAsync(from.Open(), "a") is not null) Assert.Null(await MoveAsync());

            Assert.Equal((null, "one"), (await ReadAsync(from.Open(), "a"), await ReadAsync(to.Open(), "a")));

            Task<string?> MoveAsync() =>
                new OriginalTransfer(from.Open(), to.Open()).MoveAsync(Tenant, original, Cancel);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Transfer_ToAStoreWithTheSameIndex_DeletesOnlyIfThatStoreIsACopy(bool isCopy)
    {
        var original = (await PutAsync(_harness.Open(), "a", "one")).After!;
        var to = isCopy ? new LibraryHarness() : _harness;
        foreach (var key in _harness.Store.Keys.Select(ObjectKey.Parse)) to.Store.Set(key, _harness.Store.Bytes(key)!);

        var reason = await new OriginalTransfer(_harness.Open(), to.Open()).MoveAsync(Tenant, original, Cancel);

        Assert.Equal("one", await ReadAsync(to.Open(), "a"));
        Assert.Equal((isCopy, isCopy), (reason is null, await ReadAsync(_harness.Open(), "a") is null));
        Assert.Equal(0, to.Count("probes"));
    }

    [Fact]
    public async Task Transfer_ToAPathWithAnotherFile_KeepsBoth()
    {
        var (from, to) = (_harness.Open(), new LibraryHarness().Open());
        var original = (await PutAsync(from, "a", "old")).After!;
        await PutAsync(to, "a", "new");

        Assert.Contains("another file", await new OriginalTransfer(from, to).MoveAsync(Tenant, original, Cancel));

        Assert.Equal(("old", "new"), (await ReadAsync(from, "a"), await ReadAsync(to, "a")));
    }
}
