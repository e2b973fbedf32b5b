using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using Millrace.Primitives.Files;

namespace Millrace.Storage.Files;

/// <summary>
/// Stores the content of large objects as files with unique IDs. An object's row is written only after its file is
/// complete and durable, so readers never see a partial file. All methods block on disk I/O.
/// </summary>
internal sealed class ContentFiles : IDisposable
{
    /// <summary>
    /// The number of subdirectories. The first two hexadecimal digits of an ID select the subdirectory.
    /// </summary>
    public const int DirectoryCount = 256;

    /// <summary>The directory in the store that contains the files with unique IDs.</summary>
    public const string RootName = "contents";

    /// <summary>The directory in the store for files that have no row, but are not known to be garbage.</summary>
    public const string AsideName = "set-aside";

    private const uint DirectoryMode = 0x1C0; // 0700
    private const uint FileMode = 0x180; // 0600

    private readonly string _store;
    private readonly string _path;
    private readonly SafeFileHandle _root;
    private readonly SafeFileHandle?[] _directories = new SafeFileHandle?[DirectoryCount];

    // The files that this process has not committed yet, or has failed to delete. Only these are known to be garbage if
    // they have no row. Any other file may belong to a newer database than the one that is open.
    private readonly ConcurrentDictionary<string, bool> _disposable = new(StringComparer.Ordinal);

    /// <summary>
    /// Opens the store's directory, creating it if necessary. The directory itself may be a symbolic link, but its
    /// contents may not.
    /// </summary>
    /// <exception cref="IOException">The directory cannot be opened or created.</exception>
    public ContentFiles(string path)
    {
        _store = Path.GetFullPath(path);
        _path = Path.Combine(_store, RootName);
        PrivateDirectory.Create(path);
        for (var parent = Directory.GetParent(Path.GetFullPath(path)); parent is not null; parent = parent.Parent)
        {
            using var above = OpenPath(parent.FullName);

            // Skip parent directories that cannot be opened, because this process did not create them.
            if (!above.IsInvalid) _ = DiskFlush.Sync(above);
        }
        using var store = OpenPath(path);
        _root = store.IsInvalid
            ? throw DiskFailure.FromLastError($"open '{path}'")
            : OpenOrCreateDirectory(store, RootName);
    }

    /// <summary>
    /// Creates an empty file for writing. While the file is open, no process deletes it as an orphan.
    /// </summary>
    /// <param name="id">A unique ID of 32 hexadecimal digits.</param>
    public SafeFileHandle Create(string id)
    {
        var file = Posix.Open(GetDirectory(id), id, Posix.NewFile, FileMode);
        if (file.IsInvalid) throw DiskFailure.FromLastError($"create '{GetPath(id)}'");

        // If the file system does not support locks, only the minimum orphan age protects the file.
        _ = Posix.Lock(file, Posix.LockShared);
        _disposable[id] = true;
        return file;
    }

    /// <summary>Records that the write of a file has been committed.</summary>
    public void MarkCommitted(string id) => _disposable.TryRemove(id, out _);

    /// <summary>Records that a file's row has been deleted, so that a sweep may retry the file's deletion.</summary>
    public void MarkGarbage(string id) => _disposable[id] = true;

    /// <summary>Flushes a file and its directory entry to disk.</summary>
    public void Flush(string id, SafeFileHandle file)
    {
        if (DiskFlush.Sync(file) != 0 || DiskFlush.Sync(GetDirectory(id)) != 0)
            throw DiskFailure.FromLastError($"sync '{GetPath(id)}'");
    }

    /// <summary>Opens a file for reading, or returns null if it does not exist.</summary>
    public SafeFileHandle? Open(string id)
    {
        var file = Posix.Open(GetDirectory(id), id, Posix.ReadFile, 0);
        if (!file.IsInvalid && Posix.TrySetBlocking(file)) return file;
        using (file) return IsNoEntry ? null : throw DiskFailure.FromLastError($"open '{GetPath(id)}'");
    }

    /// <summary>Deletes a file if it exists.</summary>
    public void Remove(string id)
    {
        if (Posix.Remove(GetDirectory(id), id, 0) != 0 && !IsNoEntry)
            throw DiskFailure.FromLastError($"remove '{GetPath(id)}'");
        _disposable.TryRemove(id, out _);
    }

    /// <summary>
    /// Deletes a file that no row references if it is known to be garbage, and otherwise sets it aside. A file that a
    /// write in progress has open stays.
    /// </summary>
    /// <param name="hasRow">
    /// Checked again after the file is locked, because the row may have been committed in the meantime.
    /// </param>
    public OrphanCounts RemoveOrphan(string id, Func<string, bool> hasRow)
    {
        using var file = Open(id);
        if (file is null || (Posix.Lock(file, Posix.LockExclusive) != 0 && IsLockedElsewhere) || hasRow(id))
            return default;
        if (_disposable.ContainsKey(id))
        {
            Remove(id);
            return new(Deleted: 1, SetAside: 0);
        }
        using var aside = OpenAside();
        return new(Deleted: 0, SetAside: TryMove(id, GetDirectory(id), aside) ? 1 : 0);
    }

    /// <summary>Returns a file from the set-aside directory, if it is there.</summary>
    public void BringBack(string id)
    {
        if (!File.Exists(Path.Combine(_store, AsideName, id))) return;
        using var aside = OpenAside();
        _ = TryMove(id, aside, GetDirectory(id));
    }

    /// <summary>Returns the SHA-256 hash of a set-aside file, in lowercase hexadecimal.</summary>
    public string HashAside(string id)
    {
        using var file = File.OpenRead(Path.Combine(_store, AsideName, id));
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }

    /// <summary>Deletes a file from the set-aside directory, if it is there.</summary>
    public void RemoveAside(string id)
    {
        using var aside = OpenAside();
        if (Posix.Remove(aside, id, 0) != 0 && !IsNoEntry)
            throw DiskFailure.FromLastError($"remove '{id}' from '{AsideName}'");
    }

    /// <summary>Lists the files in a store's set-aside directory.</summary>
    public static IEnumerable<FileInfo> ListAside(string store) => List(Path.Combine(store, AsideName), "*");

    /// <summary>Returns whether a store's directory has any content file.</summary>
    public static bool HasAny(string store) =>
        Enumerable.Range(0, DirectoryCount).Any(folder => List(Path.Combine(store, RootName), folder).Any());

    /// <summary>Lists the files in a subdirectory that were last modified before the given time.</summary>
    /// <param name="folder">The subdirectory index, from 0 to 255.</param>
    public List<string> ListOlderThan(int folder, DateTimeOffset before) =>
        [.. List(_path, folder).Where(file => file.LastWriteTimeUtc < before.UtcDateTime).Select(file => file.Name)];

    public void Dispose()
    {
        foreach (var folder in _directories) folder?.Dispose();
        _root.Dispose();
    }

    private static bool IsLockedElsewhere => Marshal.GetLastPInvokeError() == Posix.WouldBlock;

    private static bool IsNoEntry => Marshal.GetLastPInvokeError() == Posix.NoEntry;

    private static string GetDirectoryName(int folder) => folder.ToString("x2", CultureInfo.InvariantCulture);

    private static IEnumerable<FileInfo> List(string root, int folder) =>
        List(Path.Combine(root, GetDirectoryName(folder)), GetDirectoryName(folder) + "*");

    private static IEnumerable<FileInfo> List(string path, string pattern) => Directory.Exists(path)
        ? new DirectoryInfo(path).EnumerateFiles(pattern).Where(file => Guid.TryParseExact(file.Name, "N", out _))
        : [];

    private bool TryMove(string id, SafeFileHandle from, SafeFileHandle to)
    {
        if (Posix.Rename(from, id, to, id) == 0) return true;
        return IsNoEntry ? false : throw DiskFailure.FromLastError($"move '{GetPath(id)}' to or from '{AsideName}'");
    }

    private SafeFileHandle OpenAside()
    {
        using var store = OpenPath(_store);
        return store.IsInvalid
            ? throw DiskFailure.FromLastError($"open '{_store}'")
            : OpenOrCreateDirectory(store, AsideName);
    }

    private string GetPath(string id) => $"{_path}/{id[..2]}/{id}";

    private SafeFileHandle GetDirectory(string id)
    {
        ref var known = ref _directories[Convert.ToInt32(id[..2], 16)];
        if (Volatile.Read(ref known) is { } open) return open;
        var made = OpenOrCreateDirectory(_root, id[..2]);
        if (Interlocked.CompareExchange(ref known, made, null) is not { } first) return made;
        made.Dispose();
        return first;
    }

    // Always sync the parent, because the process that created the directory may have been killed before syncing.
    private static SafeFileHandle OpenOrCreateDirectory(SafeFileHandle parent, string name)
    {
        if (Posix.MakeDirectory(parent, name, DirectoryMode) != 0 && Marshal.GetLastPInvokeError() != Posix.Exists)
            throw DiskFailure.FromLastError($"create the directory '{name}'");
        if (DiskFlush.Sync(parent) != 0) throw DiskFailure.FromLastError($"sync the parent directory of '{name}'");
        var folder = Posix.Open(parent, name, Posix.ReadDirectory, 0);
        return folder.IsInvalid ? throw DiskFailure.FromLastError($"open '{name}'") : folder;
    }

    // Appending "." allows the path itself to be a symbolic link despite O_NOFOLLOW.
    private static SafeFileHandle OpenPath(string path)
    {
        using var unused = new SafeFileHandle(-1, ownsHandle: false);
        return Posix.Open(unused, Path.Combine(Path.GetFullPath(path), "."), Posix.ReadDirectory, 0);
    }
}

/// <summary>The numbers of files without a row that a sweep has deleted and has set aside.</summary>
internal readonly record struct OrphanCounts(int Deleted, int SetAside)
{
    public OrphanCounts Add(OrphanCounts other) => new(Deleted + other.Deleted, SetAside + other.SetAside);
}
