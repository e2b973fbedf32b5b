using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>
/// The object store of one machine: the names of all objects stand in a database, with the contents of the small ones;
/// longer contents are files. An object is there from the moment at which its row is on the disk. Any number of
/// processes may share the folder.
/// </summary>
public sealed class FileObjectStore : IObjectStore, IDisposable
{
    /// <summary>Of the database in the store's folder.</summary>
    internal const string DatabaseName = "objects.db";

    private const int PageObjects = 256;

    // A reader who finds a row, and its file gone, looks again: the object was replaced or deleted between the two.
    private const int TriesMax = 8;

    private readonly FileObjectStoreOptions _options;
    private readonly TimeProvider _time;
    private readonly DiskThreads _disk;
    private readonly ContentFiles _files;
    private readonly ContentTransfer _transfer;
    private readonly ObjectDatabase _database;
    private readonly ObjectWriter _writer;

    /// <summary>Opens the folder, and makes it if it is missing.</summary>
    /// <exception cref="IOException">It cannot be opened or made.</exception>
    public FileObjectStore(IOptions<FileObjectStoreOptions> options, TimeProvider time, Func<Guid> newId)
    {
        (_options, _time) = (options.Value, time);
        RefuseEarlierLayout(_options.Folder);
        _files = new ContentFiles(_options.Folder);
        var room = new DiskRoom(_options);
        _database = new ObjectDatabase(Path.Combine(Path.GetFullPath(_options.Folder), DatabaseName), _options.Timeout);
        _disk = new DiskThreads(_options, time);
        _transfer = new ContentTransfer(_files, _disk, room, newId);
        _writer = new ObjectWriter(_database, _database.Open(), room, _options, time);
    }

    public async Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        if (length <= _options.RowBytesMax)
        {
            var bytes = new byte[length];
            await ContentTransfer.ReadAsync(content, bytes, cancellationToken);
            return await PutAsync(new ObjectRow(HeadOf(key, length), null, bytes), mode, cancellationToken);
        }
        using var file = await _transfer.WriteAsync(content, length, cancellationToken);
        return await PutAsync(new ObjectRow(HeadOf(key, length), file.Id, null), mode, cancellationToken);
    }

    public Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken) =>
        _disk.RunAsync(() => Open(key, range), cancellationToken);

    public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) =>
        ReadAsync(table => table.Find(key)?.Head, cancellationToken);

    public async IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!ObjectKey.IsPrefix(prefix)) throw new ArgumentException($"'{prefix}' is no prefix.", nameof(prefix));

        // The texts that follow all keys of the prefix: no character of a key is above '~'.
        var end = prefix + '\x7f';
        var last = after?.ToString() ?? "";
        if (string.CompareOrdinal(last, prefix) < 0) last = prefix;
        while (true)
        {
            var from = last;
            var page = await ReadAsync(table => table.List(from, end, PageObjects), cancellationToken);
            foreach (var row in page) yield return row.Head;
            if (page.Count < PageObjects) yield break;
            last = page[^1].Head.Key.ToString();
        }
    }

    public async Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        var file = await _writer.DoAsync(
            table =>
            {
                var row = table.Find(key);
                if (row is not null) table.Remove(key);
                return row?.File;
            },
            bytes: 0, cancellationToken);
        await DropAsync(file);
    }

    public void Dispose()
    {
        _writer.Dispose();
        _disk.Dispose();
        _database.Dispose();
        _files.Dispose();
    }

    /// <summary>Removes files that no row names: of killed puts, and of what could not be removed in time.</summary>
    /// <returns>How many.</returns>
    internal async Task<int> SweepAsync(CancellationToken cancellationToken)
    {
        var count = 0;
        for (var folder = 0; folder < ContentFiles.Folders; folder++)
        {
            var each = folder;
            count += await _disk.RunAsync(() => Sweep(each), cancellationToken);
        }
        return count;
    }

    // Builds before 2026-12-18 had no database, and this folder: none of their objects would be found.
    private static void RefuseEarlierLayout(string folder)
    {
        if (!Directory.Exists(Path.Combine(folder, ".tmp"))) return;
        throw new ObjectStoreException(
            ObjectStoreFault.Refused,
            $"'{folder}' was written by an earlier build, whose objects this one does not find. Move it elsewhere; the "
            + "earlier build can still read it there.");
    }

    // A put that is under way has its file open, and a young one: either alone keeps it.
    private int Sweep(int folder)
    {
        var old = _files.OlderThan(folder, _time.GetUtcNow() - _options.OrphanAge);
        var orphans = _database.Read(table => old.FindAll(id => !table.HasFile(id)));
        return orphans.Count(id => _files.RemoveOrphan(id, file => _database.Read(table => table.HasFile(file))));
    }

    private StoredObject? Open(ObjectKey key, ByteRange? range)
    {
        for (var i = 0; i < TriesMax; i++)
        {
            if (_database.Read(table => table.Read(key)) is not { } row) return null;
            var (offset, length) = row.Head.Clamp(range);
            if (row.Bytes is { } bytes)
                return new StoredObject(row.Head, new MemoryStream(bytes, (int)offset, (int)length, writable: false));
            if (_files.Open(row.File!) is { } file)
                return new StoredObject(row.Head, FileRange.Open(file, $"{key}", offset, length, _disk));
        }
        throw new ObjectStoreException(
            ObjectStoreFault.Broken,
            $"The content of '{key}' is missing in '{_options.Folder}'. Play its backup back.");
    }

    private async Task<PutOutcome> PutAsync(ObjectRow row, PutMode mode, CancellationToken cancellationToken)
    {
        var (outcome, useless) = await _writer.DoAsync(
            table =>
            {
                if (mode == PutMode.Create)
                    return table.Create(row) ? (PutOutcome.Stored, null) : (PutOutcome.Exists, row.File);
                var old = table.Find(row.Head.Key);
                table.Replace(row);
                return (PutOutcome.Stored, old?.File);
            },
            row.Bytes?.Length ?? 0, cancellationToken);
        await DropAsync(useless);
        return outcome;
    }

    // Nothing leads to it any more: what cannot be removed now, a sweep removes.
    private async Task DropAsync(string? file)
    {
        if (file is null) return;
        try
        {
            await _disk.RunAsync(
                () =>
                {
                    _files.Remove(file);
                    return true;
                },
                CancellationToken.None);
        }
        catch (ObjectStoreException)
        {
            // As above.
        }
    }

    private Task<T> ReadAsync<T>(Func<ObjectTable, T> read, CancellationToken cancellationToken) =>
        _disk.RunAsync(() => _database.Read(read), cancellationToken);

    private ObjectHead HeadOf(ObjectKey key, long length) => new(key, length, _time.GetUtcNow());
}
