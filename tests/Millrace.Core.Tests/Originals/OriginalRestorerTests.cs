using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

public sealed class OriginalRestorerTests
{
    private const int FileBytes = 100_000;

    private readonly LibraryHarness _harness = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restore_WhenAnUploadTakesThePathMeanwhile_ChangesNothing(bool hadSameFile)
    {
        await PutAsync(_harness.Open(), "a", "old");
        await _harness.TrashAsync("a");
        if (hadSameFile) await PutAsync(_harness.Open(), "a", "old");
        var entry = Assert.Single(await _harness.ListTrashAsync());
        _harness.Store.OnPut = _ =>
        {
            _harness.Store.OnPut = null;
            return PutAsync(_harness.Open(), "a", "new");
        };

        var result = await RestoreAsync(_harness.Open(), entry);

        Assert.Equal((WriteStatus.PreconditionFailed, "new"), (result.Status, await ReadAsync(_harness.Open(), "a")));
        Assert.Equal([entry], await _harness.ListTrashAsync());
    }

    [Fact]
    public async Task Restore_AboveTheStorageLimit_LeavesTheEntryInTheTrash()
    {
        await PutAsync(_harness.Open(), "a", "old");
        await _harness.TrashAsync("a");
        var entry = Assert.Single(await _harness.ListTrashAsync());

        var result = await RestoreAsync(_harness.Open(), entry, limits: Trashing with { StoredBytesMax = 2 });

        Assert.Equal(WriteStatus.LimitExceeded, result.Status);
        Assert.Equal([entry], await _harness.ListTrashAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restore_OnALowDisk_ReturnsEveryFile(bool overwrite)
    {
        var entries = await FillTrashAsync(spareBytes: -3 * FileBytes);
        foreach (var entry in entries.Where(_ => overwrite)) await PutAsync(_harness.Open(), entry.Original.Path, "x");

        foreach (var entry in entries) await RestoreAsync(_harness.Open(), entry, overwrite);

        for (var i = 0; i < 3; i++) Assert.Equal(Fill(i, FileBytes), await ReadAsync(_harness.Open(), $"{i}"));
    }

    private static Task<WriteResult> RestoreAsync(
        OriginalLibrary library, TrashedOriginal entry, bool overwrite = false, WriteConditions? limits = null) =>
        new OriginalRestorer(library).RestoreAsync(
            Tenant, entry, entry.Original.Path, overwrite, limits ?? Trashing, Cancel);

    /// <param name="spareBytes">The space that remains before the disk is low.</param>
    private async Task<IReadOnlyList<TrashedOriginal>> FillTrashAsync(long spareBytes)
    {
        for (var i = 0; i < 3; i++)
        {
            await PutAsync(_harness.Open(), $"{i}", Fill(i, FileBytes));
            await _harness.TrashAsync($"{i}");
        }
        await _harness.Open().ReleaseGarbageAsync(Tenant);
        _harness.Store.CapacityBytes = 0;
        _harness.Store.CapacityBytes = (64 * MiB) + spareBytes - _harness.Store.FreeBytes;
        return await _harness.ListTrashAsync();
    }
}
