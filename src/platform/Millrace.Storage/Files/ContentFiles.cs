using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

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

    private const string RootName = "contents";
    private const uint DirectoryMode = 0x1C0; // 0700
    private const uint FileMode = 0x180; // 0600

    private readonly string _path;
    private readonly SafeFileHandle _root;
    private readonly SafeFileHandle?[] _directories = new SafeFileHandle?[DirectoryCount];

    /// <summary>
    /// Opens the store's directory, creating it if necessary. The directory itself may be a symbolic link, but its
    /// contents may not.
    /// </summary>
    /// <exception cref="IOException">The directory cannot be opened or created.</exception>
    public ContentFiles(string path)
    {
        _path = Path.Combine(Path.GetFullPath(path), RootName);

        // The store supports only Linux. This check satisfies the platform compatibility analyzer.
        if (!OperatingSystem.IsWindows())
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        for (var parent = Directory.GetParent(Path.GetFullPath(path)); parent is not null; parent = parent.Parent)
        {
            using var above = OpenPath(parent.FullName);

            // Skip parent directories that cannot be opened, because this process did not create them.
            if (!above.IsInvalid) _ = Posix.Sync(above);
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
        return file;
    }

    /// <summary>Flushes a file and its directory entry to disk.</summary>
    public void Flush(string id, SafeFileHandle file)
    {
        if (Posix.Sync(file) != 0 || Posix.Sync(GetDirectory(id)) != 0)
            throw DiskFailure.FromLastError($"sync '{GetPath(id)}'");
    }

    /// <summary>Opens a file for reading, or returns null if it does not exist.</summary>
    public SafeFileHandle? Open(string id)
    {
        var file = Posix.Open(GetDirectory(id), id, Posix.ReadFile, 0);
        if (!file.IsInvalid) return file;
        return IsNoEntry ? null : throw DiskFailure.FromLastError($"open '{GetPath(id)}'");
    }

    /// <summary>Deletes a file if it exists.</summary>
    public void Remove(string id)
    {
        if (Posix.Remove(GetDirectory(id), id, 0) != 0 && !IsNoEntry)
            throw DiskFailure.FromLastError($"remove '{GetPath(id)}'");
    }

    /// <summary>Deletes a file that no row references, unless a write in progress still has it open.</summary>
    /// <param name="hasRow">
    /// Checked again after the file is locked, because the row may have been committed in the meantime.
    /// </param>
    /// <returns>True if the file was deleted.</returns>
    public bool RemoveOrphan(string id, Func<string, bool> hasRow)
    {
        using var file = Open(id);
        if (file is null || (Posix.Lock(file, Posix.LockExclusive) != 0 && IsLockedElsewhere) || hasRow(id))
            return false;
        Remove(id);
        return true;
    }

    /// <summary>Lists the files in a subdirectory that were last modified before the given time.</summary>
    /// <param name="folder">The subdirectory index, from 0 to 255.</param>
    public List<string> ListOlderThan(int folder, DateTimeOffset before)
    {
        var path = Path.Combine(_path, GetDirectoryName(folder));
        if (!Directory.Exists(path)) return [];
        return [.. new DirectoryInfo(path).EnumerateFiles(GetDirectoryName(folder) + "*")
            .Where(file => Guid.TryParseExact(file.Name, "N", out _))
            .Where(file => file.LastWriteTimeUtc < before.UtcDateTime).Select(file => file.Name)];
    }

    public void Dispose()
    {
        foreach (var folder in _directories) folder?.Dispose();
        _root.Dispose();
    }

    private static bool IsLockedElsewhere => Marshal.GetLastPInvokeError() == Posix.WouldBlock;

    private static bool IsNoEntry => Marshal.GetLastPInvokeError() == Posix.NoEntry;

    private static string GetDirectoryName(int folder) => folder.ToString("x2", CultureInfo.InvariantCulture);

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
        if (Posix.Sync(parent) != 0) throw DiskFailure.FromLastError($"sync the parent directory of '{name}'");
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
