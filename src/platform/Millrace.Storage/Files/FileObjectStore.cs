using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Millrace.Core.Directories;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Storage.Files;

/// <summary>
/// A single-machine object store. A SQLite database contains all keys and the content of small objects, and larger
/// objects are stored as files. An object exists once its row is committed. Multiple processes can share the directory.
/// </summary>
public sealed class FileObjectStore : IObjectStore, IDisposable
{
    /// <summary>The name of the database file in the store's directory.</summary>
    internal const string DatabaseName = "objects.db";

    /// <summary>The directory in the store for files that the database does not list.</summary>
    public const string AsideName = ContentFiles.AsideName;

    private const int PageObjects = 256;

    // A read is retried if the row's file is missing, because the object may have just been replaced or deleted.
    private const int AttemptsMax = 8;

    private readonly FileObjectStoreOptions _options;
    private readonly TimeProvider _time;
    private readonly Func<Guid> _newId;
    private readonly DateTimeOffset _openedAt;
    private readonly DiskThreads _disk;
    private readonly DiskSpaceGuard _space;
    private readonly ContentFiles _files;
    private readonly ContentTransfer _transfer;
    private readonly ObjectDatabase _database;
    private readonly ObjectWriter _writer;
    private readonly DatabaseScrubber _scrubber;
    private volatile bool _hasSwept;

    /// <summary>Opens the store, creating its directory if necessary.</summary>
    /// <exception cref="IOException">The directory cannot be opened or created.</exception>
    public FileObjectStore(IOptions<FileObjectStoreOptions> options, TimeProvider time, Func<Guid> newId)
    {
        (_options, _time, _openedAt) = (options.Value, time, time.GetUtcNow());
        _newId = newId;
        WriteAccess.Require("Storage:Files:Folder", _options.Folder);
        ThrowIfDatabaseIsLost(_options);
        _files = new ContentFiles(_options.Folder);
        _space = new DiskSpaceGuard(_options);
        _database = new ObjectDatabase(Path.Combine(Path.GetFullPath(_options.Folder), DatabaseName), _options.Timeout);
        _disk = new DiskThreads(_options, time);
        _transfer = new ContentTransfer(_files, _disk, _space);
        _writer = new ObjectWriter(_database, _database.Open(), _space, _options, time);
        _scrubber = new DatabaseScrubber(_database, _writer, _disk);
    }

    public long? FreeBytes => _space.FreeBytes;

    /// <summary>Says what to do about damage that this process has found in the database, or is null.</summary>
    public string? DatabaseDamage => _database.Damage;

    /// <summary>Returns whether a store has been created with these settings.</summary>
    public static bool Exists(FileObjectStoreOptions options) =>
        options.Folder.Length > 0
        && new FileInfo(Path.Combine(options.Folder, DatabaseName)) is { Exists: true, Length: > 0 };

    /// <summary>Returns a warning that says what to do about set-aside files, or null if there are none.</summary>
    public string? DescribeSetAside()
    {
        var (count, bytes) = ContentFiles.ListAside(_options.Folder)
            .Aggregate((Count: 0, Bytes: 0L), (sum, file) => (sum.Count + 1, sum.Bytes + file.Length));
        return count == 0
            ? null
            : $"'{Path.Combine(_options.Folder, AsideName)}' has {count} files ({bytes} bytes) that {DatabaseName} "
                + "does not list. If the database was replaced by an older copy, stop the server and put the newer one "
                + "back, which also returns the files. A few files can remain from a crash, and can be deleted.";
    }

    /// <summary>Reads the whole database, which has no time limit, and sets <see cref="DatabaseDamage"/>.</summary>
    public Task VerifyDatabaseAsync(CancellationToken cancellationToken) => Task.Factory.StartNew(
        () => _database.Verify(cancellationToken), cancellationToken, TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    public async Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);

        // The index may use the reserved space, because deleting an original writes to it first.
        var usesReserve = OriginalKeys.IsIndex(key) || DiskReserve.Admits(length);
        if (length <= _options.RowBytesMax || usesReserve)
        {
            var bytes = new byte[length];
            await ContentTransfer.ReadAsync(content, bytes, cancellationToken);
            var row = new ObjectRow(CreateHead(key, length), null, bytes);
            return await PutAsync(row, mode, usesReserve ? 0 : length, cancellationToken);
        }
        var id = ContentIds.Create(_newId(), key.ToString());
        using var file = await _transfer.WriteAsync(id, content, length, cancellationToken);
        var reference = new ObjectRow(CreateHead(key, length), file.Id, null);
        var outcome = await PutAsync(reference, mode, bytes: 0, cancellationToken);
        if (outcome == PutOutcome.Stored) _files.MarkCommitted(file.Id);
        return outcome;
    }

    public Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken) =>
        _disk.RunAsync(() => Open(key, range), cancellationToken);

    public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) =>
        ReadAsync(table => table.Find(key)?.Head, cancellationToken);

    public async IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!ObjectKey.IsPrefix(prefix))
            throw new ArgumentException($"'{prefix}' is not a valid key prefix.", nameof(prefix));

        // An upper bound for all keys with this prefix, because '~' is the highest character allowed in a key.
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
        var file = await _writer.ExecuteAsync(
            table =>
            {
                var row = table.Find(key);
                if (row is not null) table.Remove(key);
                return row?.File;
            },
            bytes: 0, cancellationToken);
        await DeleteFileAsync(file);
    }

    public async Task DeleteUnlistedAsync(
        string prefix, IReadOnlySet<string>? hashes, CancellationToken cancellationToken)
    {
        // The first sweep sets aside the files that a crash has left.
        if (!_hasSwept) await SweepAsync(cancellationToken);
        var owned = (await ListAsideAsync(cancellationToken)).Where(id => ContentIds.BelongsTo(id, prefix));
        foreach (var id in owned) await _disk.RunAsync(() => RemoveAside(id, hashes), cancellationToken);
    }

    public Task CompactAsync(CancellationToken cancellationToken) => _scrubber.TryCompactAsync(cancellationToken);

    public Task<bool> TryScrubAsync(CancellationToken cancellationToken) => _scrubber.TryScrubAsync(cancellationToken);

    public void Dispose()
    {
        _scrubber.Dispose();
        _writer.Dispose();
        _disk.Dispose();
        _database.Dispose();
        _files.Dispose();
    }

    /// <summary>Removes the files that have no row, and returns the set-aside files that have one again.</summary>
    internal async Task<OrphanCounts> SweepAsync(CancellationToken cancellationToken)
    {
        var aside = await ListAsideAsync(cancellationToken);
        foreach (var ids in aside.Chunk(PageObjects)) await _disk.RunAsync(() => BringBack(ids), cancellationToken);
        var counts = default(OrphanCounts);
        for (var folder = 0; folder < ContentFiles.DirectoryCount; folder++)
        {
            var each = folder;
            counts = counts.Add(await _disk.RunAsync(() => Sweep(each), cancellationToken));
        }
        _hasSwept = true;
        return counts;
    }

    // The files are checked first, because another process may be creating the store.
    private static void ThrowIfDatabaseIsLost(FileObjectStoreOptions options)
    {
        if (!ContentFiles.HasAny(options.Folder) || Exists(options)) return;
        throw new ObjectStoreException(
            ObjectStoreFault.Refused,
            $"'{options.Folder}' has stored files, but their database {DatabaseName} is missing or empty. Put it back, "
            + "or restore a backup. To start with an empty store instead, move "
            + $"'{Path.Combine(options.Folder, ContentFiles.RootName)}' away.");
    }

    // A file that is still being written is never deleted, because it is both locked and too recent. A file from before
    // the store was opened can only be set aside, which a read reverses, so an older database is reported at startup.
    private OrphanCounts Sweep(int folder)
    {
        var before = _time.GetUtcNow() - _options.OrphanAge;
        var old = _files.ListOlderThan(folder, before > _openedAt ? before : _openedAt);
        return _database.Read(table => old.FindAll(id => !table.HasFile(id))).Aggregate(
            default(OrphanCounts),
            (sum, id) => sum.Add(_files.RemoveOrphan(id, file => _database.Read(table => table.HasFile(file)))));
    }

    private Task<List<string>> ListAsideAsync(CancellationToken cancellationToken) => _disk.RunAsync(
        () => ContentFiles.ListAside(_options.Folder).Select(file => file.Name).ToList(), cancellationToken);

    private bool RemoveAside(string id, IReadOnlySet<string>? hashes)
    {
        if (_database.Read(table => table.HasFile(id))) return false;
        if (hashes?.Contains(_files.HashAside(id)) == false) return false;
        _files.RemoveAside(id);
        return true;
    }

    private int BringBack(string[] ids)
    {
        var listed = _database.Read(table => Array.FindAll(ids, table.HasFile));
        Array.ForEach(listed, _files.BringBack);
        return listed.Length;
    }

    private StoredObject? Open(ObjectKey key, ByteRange? range)
    {
        for (var i = 0; i < AttemptsMax; i++)
        {
            if (_database.Read(table => table.Read(key)) is not { } row) return null;
            var (offset, length) = row.Head.Clamp(range);
            if (row.File is null && row.Bytes?.Length != row.Head.Length)
                throw ObjectStoreException.ForDamage(key, $"The row of '{key}' is damaged. Restore it from a backup.");
            if (row.Bytes is { } bytes)
                return new StoredObject(row.Head, new MemoryStream(bytes, (int)offset, (int)length, writable: false));
            if (_files.Open(row.File!) is { } file)
                return new StoredObject(row.Head, FileRangeStream.Open(file, key, offset, length, _disk));
            _files.BringBack(row.File!);
        }
        throw ObjectStoreException.ForDamage(
            key, $"The content file of '{key}' is missing from '{_options.Folder}'. Restore it from a backup.");
    }

    // The bytes are the space that must be free beyond the reserve.
    private async Task<PutOutcome> PutAsync(
        ObjectRow row, PutMode mode, long bytes, CancellationToken cancellationToken)
    {
        var (outcome, useless) = await _writer.ExecuteAsync(
            table =>
            {
                if (mode == PutMode.Create)
                    return table.Create(row) ? (PutOutcome.Stored, null) : (PutOutcome.Exists, row.File);
                var old = table.Find(row.Head.Key);
                table.Replace(row);
                return (PutOutcome.Stored, old?.File);
            },
            bytes, cancellationToken);
        await DeleteFileAsync(useless);
        return outcome;
    }

    // Deletes a file that is no longer referenced.
    private async Task DeleteFileAsync(string? file)
    {
        if (file is null) return;
        _files.MarkGarbage(file);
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
            // The next orphan sweep deletes the file.
        }
    }

    private Task<T> ReadAsync<T>(Func<ObjectTable, T> read, CancellationToken cancellationToken) =>
        _disk.RunAsync(() => _database.Read(read), cancellationToken);

    private ObjectHead CreateHead(ObjectKey key, long length) => new(key, length, _time.GetUtcNow());
}
