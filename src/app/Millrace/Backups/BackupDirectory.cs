using System.Security.Cryptography;
using Millrace.Hosting;
using Millrace.Primitives.Files;

namespace Millrace.Backups;

/// <summary>
/// The layout of a backup. <c>contents/</c> has the object store's immutable files, and <c>snapshots/NAME/</c> has the
/// rest of the data directory. A backup is exactly what its manifest lists, in the format of <c>sha256sum</c>.
/// </summary>
internal static class BackupDirectory
{
    public const string Contents = "contents";
    public const string Snapshots = "snapshots";
    public const string Manifest = "SHA256SUMS";
    public const string LockName = "backup.lock";

    private const int ConcurrencyMax = 8;

    /// <summary>Returns the path in a backup of the object store's file with an ID.</summary>
    public static string GetContentName(string id) => $"{Contents}/{id[..2]}/{id}";

    /// <summary>Returns whether a path in a backup is that of a file of the object store.</summary>
    public static bool IsContent(string name) =>
        name.Split('/') is [Contents, _, var id] && Guid.TryParseExact(id, "N", out _);

    /// <summary>Limits the number of files that are read concurrently.</summary>
    public static ParallelOptions Limit(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken };

    /// <summary>Returns the hash of each file by its relative path. Empty if no backup has been completed.</summary>
    public static Dictionary<string, string> ReadManifest(string backup)
    {
        var (path, hashes) = (Path.Combine(backup, Manifest), new Dictionary<string, string>(StringComparer.Ordinal));
        foreach (var line in File.Exists(path) ? File.ReadLines(path) : [])
        {
            if (line.Split("  ", 2) is not [{ Length: 64 } hash, var name] || ToDataPath(name) is null)
                throw new InvalidDataException($"'{path}' is damaged. Use another backup directory.");
            hashes[name] = hash;
        }
        return hashes;
    }

    /// <summary>Returns the path in a backup of a file of the data directory, or null if it is not listed.</summary>
    public static string? FindName(Dictionary<string, string> hashes, string dataPath) =>
        hashes.Keys.FirstOrDefault(name => ToDataPath(name) == dataPath);

    public static void WriteManifest(string backup, Dictionary<string, string> hashes)
    {
        FlushDirectories(backup);
        var lines = hashes.Select(file => $"{file.Value}  {file.Key}");
        AtomicFile.Write(Path.Combine(backup, Manifest), string.Join('\n', lines), AtomicFile.OwnerOnly);
    }

    /// <summary>Returns a file's path in the data directory, or null if a backup cannot have such a file.</summary>
    public static string? ToDataPath(string name) => name.Split('/') switch
    {
        var parts when parts.Any(part => part is "" or "..") => null,
        [Contents, _, _] => "objects/" + name,
        [Snapshots, _, .. { Length: > 0 } rest] => string.Join('/', rest),
        _ => null,
    };

    /// <summary>Writes a durable file that only its owner can read, reads it back, and returns its hash.</summary>
    public static string Write(string path, Stream content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = AtomicFile.OwnerOnly;
        using var hash = SHA256.Create();
        using (var file = new FileStream(path, options))
        {
            using var hashing = new CryptoStream(content, hash, CryptoStreamMode.Read, leaveOpen: true);
            hashing.CopyTo(file);
            file.Flush(flushToDisk: true);
        }
        return ComputeHash(path) is var written && written == System.Convert.ToHexStringLower(hash.Hash!)
            ? written
            : throw new IOException($"'{path}' differs from what was written to it. Use another disk.");
    }

    public static string ComputeHash(string path)
    {
        using var file = File.OpenRead(path);
        return ComputeHash(file);
    }

    public static string ComputeHash(Stream content) => System.Convert.ToHexStringLower(SHA256.HashData(content));

    /// <summary>Opens a file that a server may be using. Returns null if it does not exist.</summary>
    public static FileStream? TryOpen(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public static void FlushDirectories(string root)
    {
        foreach (var path in Directory.EnumerateDirectories(root, "*", Recursive))
        {
            if (Path.GetFileName(path) != FileTree.VolumeEntry) DiskFlush.FlushDirectory(path);
        }
        DiskFlush.FlushDirectory(root);
    }

    /// <summary>Returns whether a directory is missing or empty. The root of a new volume counts as empty.</summary>
    public static bool IsUnused(string path) => !Directory.Exists(path)
        || Directory.EnumerateFileSystemEntries(path).All(entry => Path.GetFileName(entry) == FileTree.VolumeEntry);

    /// <summary>Returns the relative paths of the files in a subdirectory, which need not exist.</summary>
    public static IEnumerable<string> ListFiles(string root, string subdirectory) =>
        Path.Combine(root, subdirectory) is var path && Directory.Exists(path)
            ? FileTree.List(path).Select(file => Path.GetRelativePath(root, file))
            : [];

    private static EnumerationOptions Recursive => new() { RecurseSubdirectories = true };
}
