using Microsoft.Data.Sqlite;
using Millrace.Core.Objects;
using Millrace.Originals;
using Millrace.Sqlite;

namespace Millrace.Backups;

/// <summary>
/// Reads an <c>objects.db</c> without its server. As a store, it returns only the content of rows, which includes the
/// whole index of originals. Thread-safe.
/// </summary>
internal sealed class ObjectRows(SqliteConnection connection) : IObjectStore, IDisposable
{
    private readonly Lock _lock = new();

    /// <summary>Opens the store of a data directory. All queries see the same state.</summary>
    public static ObjectRows OpenLive(string data)
    {
        var connection = BackupDatabases.OpenLive(Path.Combine(data, DataSnapshot.Objects));
        connection.Execute("BEGIN");
        return new(connection);
    }

    /// <summary>Opens a database in a backup, without changing it or creating files beside it.</summary>
    public static ObjectRows OpenSaved(string path) => new(BackupDatabases.OpenSaved(path));

    /// <summary>Opens a database in a backup. Returns null if it is missing, is corrupt or lacks a table.</summary>
    public static ObjectRows? TryOpenSaved(string path, string table = "objects")
    {
        ObjectRows? rows = null;
        try
        {
            rows = OpenSaved(path);
            if (rows.HasTable(table) && rows.Select("PRAGMA integrity_check(1)") is ["ok"]) return rows;
        }
        catch (SqliteException)
        {
            // The caller must find other evidence of what the backup contains.
        }
        rows?.Dispose();
        return null;
    }

    /// <summary>Returns the first column of a query, which can use the parameter <c>$key</c>.</summary>
    public List<string> Select(string sql, string? key = null) => Query(sql, key, row => row.GetString(0));

    public bool HasTable(string name) => Select("SELECT name FROM sqlite_master WHERE name = $key", name).Count > 0;

    /// <summary>Returns the files that the rows refer to, as paths in a backup.</summary>
    public List<string> ListContents() =>
        Select("SELECT file FROM objects WHERE file IS NOT NULL").ConvertAll(BackupDirectory.GetContentName);

    public ObjectRow? Find(string key) => Query(
        "SELECT length, modified, file, bytes FROM objects WHERE key = $key", key,
        row => new ObjectRow(
            key, row.GetInt64(0), row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2),
            row.IsDBNull(3) ? null : row.GetFieldValue<byte[]>(3))).SingleOrDefault();

    /// <summary>Calls an action concurrently for each live original and each entry of the trash.</summary>
    /// <returns>A message for each tenant whose index is damaged.</returns>
    public async Task<List<string>> ForEachOriginalAsync(
        Action<SavedOriginal> action, CancellationToken cancellationToken)
    {
        var (library, damage) = (new OriginalLibrary(this, TimeProvider.System), new List<string>());
        await foreach (var tenant in library.Sweep.ListTenantsAsync(cancellationToken))
        {
            var live = library.ListAllAsync(tenant, cancellationToken)
                .Select(original => Describe(tenant, original, $"original '{original.Path}'"));
            var trashed = library.Trash.ListAllAsync(tenant, cancellationToken)
                .Select(entry => Describe(tenant, entry.Original, $"trash entry {entry.Id} ('{entry.Original.Path}')"));
            try
            {
                await Parallel.ForEachAsync(
                    live.Concat(trashed), BackupDirectory.Limit(cancellationToken),
                    (original, _) =>
                    {
                        action(original);
                        return ValueTask.CompletedTask;
                    });
            }
            catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Broken)
            {
                damage.Add($"The index of the originals of {tenant} is damaged. {exception.Message}");
            }
        }
        return damage;
    }

    public Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken)
    {
        if (Find(key.ToString()) is not { Bytes: { } bytes } row) return Task.FromResult<StoredObject?>(null);
        if (bytes.Length != row.Length) throw ObjectStoreException.ForDamage(key, $"The row of '{key}' is damaged.");
        var (offset, length) = row.Head.Clamp(range);
        return Task.FromResult<StoredObject?>(new(row.Head, new MemoryStream(bytes, (int)offset, (int)length)));
    }

    public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) =>
        Task.FromResult(Find(key.ToString())?.Head);

    public IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, CancellationToken cancellationToken) =>
        Select("SELECT key FROM objects WHERE key > $key AND key < $key || char(127) ORDER BY key", prefix)
            .Where(key => string.CompareOrdinal(key, after?.ToString()) > 0)
            .Select(key => Find(key)!.Head).ToAsyncEnumerable();

    public Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) => throw new NotSupportedException();

    public void Dispose() => connection.Dispose();

    // The server cannot read a row that has the wrong length, even if its content is intact.
    private SavedOriginal Describe(string tenant, StoredOriginal original, string label)
    {
        var key = OriginalLibraries.GetContentKey(tenant, original).ToString();
        var row = Find(key);
        return new($"{label} of {tenant}", original.Sha256, key, row?.Length == original.Bytes ? row : null);
    }

    private List<T> Query<T>(string sql, string? key, Func<SqliteDataReader, T> read)
    {
        lock (_lock)
        {
            using var query = new Statement(connection, sql, "$key");
            return query.Query(read, key ?? "");
        }
    }
}

/// <summary>A row of <c>objects.db</c>, whose content is either in a file or in the row.</summary>
internal sealed record ObjectRow(string Key, long Length, long ModifiedMilliseconds, string? File, byte[]? Bytes)
{
    public ObjectHead Head =>
        new(ObjectKey.Parse(Key), Length, DateTimeOffset.FromUnixTimeMilliseconds(ModifiedMilliseconds));

    /// <summary>The path of the file in a backup, or null if the content is in the row.</summary>
    public string? Name => File is null ? null : BackupDirectory.GetContentName(File);

    /// <summary>Returns the hash of the content, or null if its file is missing.</summary>
    /// <param name="hashFile">Returns the hash of the file with a given <see cref="Name"/>.</param>
    public string? GetHash(Func<string, string?> hashFile) => Name is { } name
        ? hashFile(name)
        : System.Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(Bytes ?? []));
}

/// <summary>An original or an entry of the trash that the index lists.</summary>
/// <param name="Label">Names the original and its tenant in a message.</param>
/// <param name="Sha256">The hash that was computed at the upload.</param>
/// <param name="Row">The row of its content, or null if the row is missing or has the wrong length.</param>
internal sealed record SavedOriginal(string Label, string Sha256, string Key, ObjectRow? Row);
