using Millrace.Core.Objects;
using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

/// <summary>Tests a transfer from a backup of a store that has been transferred before.</summary>
public sealed class RepeatedTransferTests
{
    private readonly LibraryHarness _source = new();
    private readonly LibraryHarness _target = new();

    [Fact]
    public async Task Transfer_RevivesNothingThatWasDeletedOrReplaced_AndCopiesTheRest()
    {
        foreach (var path in (string[])["deleted", "replaced", "kept", "trashed"])
            await PutAsync(_source.Open(), path, "old");
        await _source.TrashAsync("trashed");
        var backup = Copy(_source);
        await TransferAsync(_source);
        await DeleteAsync(_target.Open(), "deleted");
        await PutAsync(_target.Open(), "replaced", "new");
        await _target.Open().Trash.RemoveAsync(Tenant, [(await _target.ListTrashAsync())[0].Id], null);
        await PutAsync(backup.Open(), "later", "old");

        await TransferAsync(backup);

        Assert.Equal(["kept", "later", "replaced"], await ListAsync(_target.Open(), "", 9));
        Assert.Equal("new", await ReadAsync(_target.Open(), "replaced"));
        Assert.Empty(await _target.ListTrashAsync());
        Assert.Empty(await ListAsync(backup.Open(), "", 9));
    }

    [Fact]
    public async Task Transfer_WithoutARecordOfTheFirst_LeavesInTheTrashWhatIsThere()
    {
        await PutAsync(_source.Open(), "a", "old");
        _target.Time.Advance(TimeSpan.FromHours(1));
        await PutAsync(_target.Open(), "a", "old");
        await _target.TrashAsync("a");

        await TransferAsync(_source);

        Assert.Null(await ReadAsync(_target.Open(), "a"));
    }

    [Fact]
    public async Task Transfer_WhoseRecordWasNotStored_DoesNotReviveTheDeletedCopy()
    {
        await PutAsync(_source.Open(), "a", "old");
        var backup = Copy(_source);
        _target.Time.Advance(TimeSpan.FromHours(1));
        await TransferAsync(_source);
        await _target.TrashAsync("a");
        var record = _target.Store.Keys.Single(key => key.Contains("/transfers/", StringComparison.Ordinal));
        await _target.Store.DeleteAsync(ObjectKey.Parse(record), Cancel);

        await TransferAsync(backup);

        Assert.Null(await ReadAsync(_target.Open(), "a"));
    }

    [Fact]
    public async Task Transfer_OfAFileThatWasDeletedAndUploadedAgain_CopiesBoth()
    {
        await PutAsync(_source.Open(), "a", "same");
        await _source.TrashAsync("a");
        await PutAsync(_source.Open(), "a", "same");

        await TransferAsync(_source);

        Assert.Equal("same", await ReadAsync(_target.Open(), "a"));
        Assert.Single(await _target.ListTrashAsync());
    }

    private static LibraryHarness Copy(LibraryHarness original)
    {
        var copy = new LibraryHarness();
        foreach (var key in original.Store.Keys.Select(ObjectKey.Parse))
            copy.Store.Set(key, original.Store.Bytes(key)!);
        return copy;
    }

    private async Task TransferAsync(LibraryHarness from)
    {
        var library = from.Open();
        var transfer = new OriginalTransfer(library, _target.Open());
        foreach (var entry in await from.ListTrashAsync()) Assert.Null(await transfer.MoveAsync(Tenant, entry, Cancel));
        foreach (var original in await library.ListAllAsync(Tenant, Cancel).ToListAsync(Cancel))
            Assert.Null(await transfer.MoveAsync(Tenant, original, Cancel));
    }
}
