using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Storage.Files;

/// <summary>
/// Contents that are too long for a row, each a file under an id of its own: nobody looks for one before it is whole
/// and durable, as its row comes after. Its methods block for the disk.
/// </summary>
internal sealed class ContentFiles : IDisposable
{
    /// <summary>Folders that they are spread over, by the first two digits of their ids.</summary>
    public const int Folders = 256;

    private const string RootName = "contents";
    private const uint FolderMode = 0x1C0; // 0700
    private const uint FileMode = 0x180; // 0600

    private readonly string _path;
    private readonly SafeFileHandle _root;
    private readonly SafeFileHandle?[] _folders = new SafeFileHandle?[Folders];

    /// <summary>Opens the folder of the store, and makes it if it is missing; it alone may be a symlink.</summary>
    /// <exception cref="IOException">It cannot be opened or made.</exception>
    public ContentFiles(string path)
    {
        _path = Path.Combine(Path.GetFullPath(path), RootName);

        // Linux only: the question keeps the compiler content.
        if (!OperatingSystem.IsWindows())
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        for (var parent = Directory.GetParent(Path.GetFullPath(path)); parent is not null; parent = parent.Parent)
        {
            using var above = OpenPath(parent.FullName);

            // Those that may not be opened were not made here.
            if (!above.IsInvalid) _ = Posix.Sync(above);
        }
        using var store = OpenPath(path);
        _root = store.IsInvalid ? throw DiskFailure.OfLastCall($"open '{path}'") : OpenOrMake(store, RootName);
    }

    /// <summary>Makes an empty file for writing; as long as it is open, no process takes it for an orphan.</summary>
    /// <param name="id">32 hexadecimal digits that nobody else makes.</param>
    public SafeFileHandle Make(string id)
    {
        var file = Posix.Open(FolderOf(id), id, Posix.NewFile, FileMode);
        if (file.IsInvalid) throw DiskFailure.OfLastCall($"make '{PathOf(id)}'");

        // Where the file system has no locks, its age alone protects it.
        _ = Posix.Lock(file, Posix.LockShared);
        return file;
    }

    /// <summary>Waits until a file, and its name, are on the disk.</summary>
    public void Settle(string id, SafeFileHandle file)
    {
        if (Posix.Sync(file) != 0 || Posix.Sync(FolderOf(id)) != 0)
            throw DiskFailure.OfLastCall($"sync '{PathOf(id)}'");
    }

    /// <summary>Opens a file for reading; null when there is none.</summary>
    public SafeFileHandle? Open(string id)
    {
        var file = Posix.Open(FolderOf(id), id, Posix.ReadFile, 0);
        if (!file.IsInvalid) return file;
        return IsNoEntry ? null : throw DiskFailure.OfLastCall($"open '{PathOf(id)}'");
    }

    /// <summary>Removes a file, if there is one.</summary>
    public void Remove(string id)
    {
        if (Posix.Remove(FolderOf(id), id, 0) != 0 && !IsNoEntry)
            throw DiskFailure.OfLastCall($"remove '{PathOf(id)}'");
    }

    /// <summary>Removes a file that no row names, unless a put that is under way still has it open.</summary>
    /// <param name="id">Of the file.</param>
    /// <param name="hasRow">Asked again once nobody can have it open: its row may have come meanwhile.</param>
    /// <returns>Whether it was removed.</returns>
    public bool RemoveOrphan(string id, Func<string, bool> hasRow)
    {
        using var file = Open(id);
        if (file is null || (Posix.Lock(file, Posix.LockAlone) != 0 && IsHeld) || hasRow(id)) return false;
        Remove(id);
        return true;
    }

    /// <summary>The files of one of the folders that were written before some time.</summary>
    /// <param name="folder">0 to 255.</param>
    /// <param name="before">When they were last written to, at the latest.</param>
    public List<string> OlderThan(int folder, DateTimeOffset before)
    {
        var path = Path.Combine(_path, NameOf(folder));
        if (!Directory.Exists(path)) return [];
        return [.. new DirectoryInfo(path).EnumerateFiles()
            .Where(file => file.LastWriteTimeUtc < before.UtcDateTime).Select(file => file.Name)];
    }

    public void Dispose()
    {
        foreach (var folder in _folders) folder?.Dispose();
        _root.Dispose();
    }

    private static bool IsHeld => Marshal.GetLastPInvokeError() == Posix.WouldWait;

    private static bool IsNoEntry => Marshal.GetLastPInvokeError() == Posix.NoEntry;

    private static string NameOf(int folder) => folder.ToString("x2", CultureInfo.InvariantCulture);

    private string PathOf(string id) => $"{_path}/{id[..2]}/{id}";

    private SafeFileHandle FolderOf(string id)
    {
        ref var known = ref _folders[Convert.ToInt32(id[..2], 16)];
        if (Volatile.Read(ref known) is { } open) return open;
        var made = OpenOrMake(_root, id[..2]);
        if (Interlocked.CompareExchange(ref known, made, null) is not { } first) return made;
        made.Dispose();
        return first;
    }

    // Whoever has made it may have been killed before its name was on the disk.
    private static SafeFileHandle OpenOrMake(SafeFileHandle parent, string name)
    {
        if (Posix.MakeFolder(parent, name, FolderMode) != 0 && Marshal.GetLastPInvokeError() != Posix.Exists)
            throw DiskFailure.OfLastCall($"make '{name}'");
        if (Posix.Sync(parent) != 0) throw DiskFailure.OfLastCall($"sync the folder of '{name}'");
        var folder = Posix.Open(parent, name, Posix.ReadFolder, 0);
        return folder.IsInvalid ? throw DiskFailure.OfLastCall($"open '{name}'") : folder;
    }

    // With the dot at its end the path itself may be a symlink.
    private static SafeFileHandle OpenPath(string path)
    {
        using var unused = new SafeFileHandle(-1, ownsHandle: false);
        return Posix.Open(unused, Path.Combine(Path.GetFullPath(path), "."), Posix.ReadFolder, 0);
    }
}
