using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

/// <summary>Tests a server that has got a shared store, before and while its originals are moved there.</summary>
public sealed class UnmovedOriginalsTests
{
    private readonly LibraryHarness _own = new();
    private readonly LibraryHarness _shared = new();

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public async Task List_WhileFilesMoveBetweenItsPages_HasEachPathOnce(int limit, bool groupsFolders)
    {
        string[] paths = ["a", "b/1", "b/2", "c", "d/1", "e", "f", "g/1", "h"];
        foreach (var (i, path) in paths.Index()) await PutAsync((i % 3 == 1 ? _shared : _own).Open(), path, "1");
        await PutAsync(_shared.Open(), "c", "1");
        var (server, query) = (Open(), new OriginalQuery("", null, limit) { GroupsFolders = groupsFolders });

        List<string> listed = [];
        do
        {
            var page = await server.ListAsync(query, Cancel);
            var entries = page.Originals.Select(each => each.Path).Concat(page.Folders).ToList();
            Assert.InRange(entries.Count, 0, limit);
            listed.AddRange(entries.Order(StringComparer.Ordinal));
            query = query with { After = page.Next };
            if (await _own.Open().ListAllAsync(Tenant, Cancel).LastOrDefaultAsync(Cancel) is { } last)
                Assert.Null(await MigrateAsync(last));
        }
        while (query.After is not null);

        Assert.Equal(groupsFolders ? ["a", "b/", "c", "d/", "e", "f", "g/", "h"] : paths, listed);
    }

    [Fact]
    public async Task Find_AtEveryStepOfAMove_FindsTheFile()
    {
        var original = (await PutAsync(_own.Open(), "a", "old")).After!;
        var (server, steps) = (Open(), 0);
        _own.Store.OnPut = _shared.Store.OnPut = async key =>
        {
            if (key.ToString().Contains("probes", StringComparison.Ordinal)) return;
            steps++;
            foreach (var reader in (TenantOriginals[])[server, Open()])
            {
                Assert.NotNull(await reader.FindRecentAsync("a", TimeSpan.FromHours(1), Cancel));
                Assert.Single((await reader.ListAsync(new("", null, 9), Cancel)).Originals);
            }
        };

        Assert.Null(await MigrateAsync(original));

        Assert.True(steps > 4);
        Assert.Same(_shared.Store, (await server.FindAsync("a", Cancel))!.Library.Store);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Migration_OvertakenByADeletion_DoesNotBringTheFileBack(bool deletes)
    {
        var original = (await PutAsync(_own.Open(), "a", "old")).After!;
        BeforeTheNextWrite(() => deletes ? Open().DeleteAsync("a", WriteConditions.None) : Task.CompletedTask);

        Assert.Null(await MigrateAsync(original));

        Assert.Equal(deletes, await Open().FindAsync("a", Cancel) is null);
    }

    [Fact]
    public async Task Migration_OvertakenByEmptyingTheTrash_DoesNotBringTheEntryBack()
    {
        await PutAsync(_own.Open(), "a", "old");
        await _own.TrashAsync("a");
        var entry = Assert.Single((await Open().ListTrashAsync(new(), Cancel)).Entries);
        BeforeTheNextWrite(async () =>
        {
            foreach (var trash in await Open().ListTrashesAsync(Cancel))
                await trash.RemoveAsync(Tenant, [entry.Id], null);
        });

        Assert.Null(await new OriginalTransfer(_own.Open(), _shared.Open()).MoveAsync(Tenant, entry, Cancel));

        Assert.Empty((await Open().ListTrashAsync(new(), Cancel)).Entries);
    }

    [Fact]
    public async Task RestoredBackup_ShowsOnlyWhatWasNeverMoved()
    {
        await PutAsync(_own.Open(), "deleted", "old");
        await PutAsync(_own.Open(), "unmoved", "old");
        var backup = new LibraryHarness();
        foreach (var key in _own.Store.Keys.Select(ObjectKey.Parse)) backup.Store.Set(key, _own.Store.Bytes(key)!);
        await Open().DeleteAsync("deleted", WriteConditions.None);

        var restored = backup.OpenAll(_shared).Open(Owner);

        Assert.Null(await restored.FindAsync("deleted", Cancel));
        Assert.Equal("unmoved", Assert.Single((await restored.ListAsync(new("", null, 9), Cancel)).Originals).Path);
    }

    [Fact]
    public async Task Delete_OfAPathWithTwoFiles_TrashesBothOnlyIfItsConditionIsMet()
    {
        var old = (await PutAsync(_own.Open(), "a", "old")).After!;
        await PutAsync(_shared.Open(), "a", "new");

        var rejected = await Open().DeleteAsync("a", Trashing with { IfMatch = [old.ETag] });
        Assert.Equal((WriteStatus.PreconditionFailed, "old"), (rejected.Status, await ReadAsync(_own.Open(), "a")));
        await Open().DeleteAsync("a", Trashing);

        Assert.Null(await Open().FindAsync("a", Cancel));
        Assert.Equal(2, (await Open().ListTrashAsync(new(), Cancel)).Count);
    }

    [Fact]
    public async Task Delete_OfADamagedFile_Succeeds()
    {
        var original = (await PutAsync(_own.Open(), "a", "old")).After!;
        _own.Store.Set(OriginalKeys.Content(Tenant, original.Version), [1, 2, 3]);

        Assert.Equal(WriteStatus.Written, (await Open().DeleteAsync("a", Trashing)).Status);

        Assert.Null(await Open().FindAsync("a", Cancel));
    }

    [Fact]
    public async Task Write_KeepsThePeriodOfTheTrash_TheLimit_AndTheKnownTime()
    {
        var original = (await PutAsync(_own.Open(), "a", "old")).After!;
        await PutAsync(_own.Open(), "b", "12345");
        await _own.Open().Trash.SetKeepAsync(Tenant, TimeSpan.Zero);
        _own.Time.Advance(TimeSpan.FromHours(1));

        var (library, conditions) = await Open().PrepareWriteAsync(
            "a", Trashing with { IfUnmodifiedSince = original.ModifiedAt, StoredBytesMax = 9 });

        Assert.Equal(WriteStatus.LimitExceeded, (await PutAsync(library, "a", "12345", conditions)).Status);
        Assert.Equal(WriteStatus.Written, (await PutAsync(library, "a", "1234", conditions)).Status);
        Assert.Empty((await Open().ListTrashAsync(new(), Cancel)).Entries);
        Assert.NotEmpty(_own.Store.Bytes(TransferMark.Key)!);
    }

    [Fact]
    public async Task OneStore_UnderBothSettings_IsCountedOnceAndNotMoved()
    {
        await PutAsync(_own.Open(), "a", "old");
        var server = _own.OpenAll(_own).Open(Owner);

        await server.PrepareWriteAsync("a", WriteConditions.None);

        Assert.Equal(1, (await server.ListAsync(new("", null, 9), Cancel)).StoredCount);
        Assert.Equal(WriteStatus.Written, (await server.DeleteAsync("a", Trashing)).Status);
    }

    private TenantOriginals Open() => _own.OpenAll(_shared).Open(Owner);

    private Task<string?> MigrateAsync(StoredOriginal original) =>
        new OriginalTransfer(_own.Open(), _shared.Open()).MoveAsync(Tenant, original, Cancel);

    private void BeforeTheNextWrite(Func<Task> action) => _shared.Store.OnPut = _ =>
    {
        _shared.Store.OnPut = null;
        return action();
    };
}
