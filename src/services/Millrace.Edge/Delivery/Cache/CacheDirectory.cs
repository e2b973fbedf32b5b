using System.Globalization;
using Millrace.Core.Buffers;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Primitives.Files;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// The directory of cache files and its index. A file is written under a temporary name, renamed, and never modified.
/// Only one thread at a time may call <see cref="CleanUp"/> and <see cref="Write(CacheLease, CacheEntry)"/>. I/O errors
/// are thrown to the caller.
/// </summary>
internal sealed class CacheDirectory
{
    private const string TemporarySuffix = ".new";

    // The index can use at most this fraction of the memory.
    private static readonly long IndexBytesMax = ProcessMemory.AvailableBytes / 16;

    private readonly ImageCacheOptions _options;
    private readonly PurgeLog _purges;
    private readonly TimeProvider _time;
    private readonly string _path;
    private volatile bool _isLoaded;
    private long _stamp;

    // While the index is loading, files that are older than this have no room in it.
    private long _stampMin;

    public CacheDirectory(ImageCacheOptions options, PurgeLog purges, TimeProvider time)
    {
        (_options, _purges, _time) = (options, purges, time);
        _path = options.IsOn ? Path.GetFullPath(options.Folder) : "";
    }

    /// <summary>The files that can be served. <see cref="CleanUp"/> deletes the files of removed entries.</summary>
    public CacheFileIndex Index { get; } = new();

    /// <summary>Whether the index includes the files that earlier processes wrote.</summary>
    public bool IsLoaded => _isLoaded;

    /// <summary>Whether entries have been evicted because the index had reached its share of the memory.</summary>
    public bool IsLimitedByMemory { get; private set; }

    /// <summary>Whether other data has left less than <see cref="ImageCacheOptions.FreeBytesMin"/> free.</summary>
    public bool IsOutOfSpace { get; private set; }

    /// <summary>Lists the files that can be entries or temporary files.</summary>
    public static IEnumerable<FileInfo> ListFiles(string path)
    {
        var root = new DirectoryInfo(path);
        // Other directories, such as lost+found, belong to someone else and may be unreadable.
        var own = root.EnumerateDirectories().Where(each => each.Name.Length == 2 && each.Name.All(Uri.IsHexDigit));
        return own.Append(root).SelectMany(directory => directory.EnumerateFiles()).Where(file => file.Exists);
    }

    /// <inheritdoc cref="CacheFile.Read(string, CacheFileInfo, Action, Action)"/>
    public CacheEntry Read(CacheFileInfo file, Action loaded, Action release) =>
        CacheFile.Read(GetPath(file), file, loaded, release);

    /// <summary>Loads the index if necessary, enforces the size limits, and deletes obsolete files.</summary>
    public void CleanUp()
    {
        if (!_isLoaded) Load();
        TryMakeRoom(0);
    }

    /// <summary>Writes an entry, unless there is no room for it or its lease is revoked.</summary>
    public void Write(CacheLease lease, CacheEntry entry)
    {
        if (!_isLoaded) Load();
        var header = CacheFile.SerializeHeader(lease, entry);
        _stamp = Math.Max(_stamp + 1, _time.GetUtcNow().UtcTicks);
        var file = new CacheFileInfo(_stamp, lease.Key, lease.Labels, header.Length + entry.Image.Bytes.Length);
        if (lease.IsRevoked || !TryMakeRoom(file.DiskBytes)) return;
        WriteAtomically(file, [header, entry.Image.Bytes]);
        if (!_purges.TryCommit(lease, () => Index.Set(file))) Index.AddObsolete(file);
        DeleteObsolete();
    }

    // The cache shrinks when other data fills the disk.
    private bool TryMakeRoom(long bytes)
    {
        DeleteObsolete();
        PrivateDirectory.Create(_path);
        var available = Index.Bytes + new DriveInfo(_path).AvailableFreeSpace - _options.FreeBytesMin;
        var limit = Math.Min(_options.BytesMax, available) - bytes;
        IsLimitedByMemory |= Index.MemoryBytes > IndexBytesMax;
        Index.Trim(limit, IndexBytesMax);
        DeleteObsolete();
        IsOutOfSpace = available < bytes;
        return limit >= 0;
    }

    private void WriteAtomically(CacheFileInfo file, IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        var path = GetPath(file);
        var temporary = Path.Combine(_path, file.Stamp.ToString("x16", CultureInfo.InvariantCulture) + TemporarySuffix);
        using var draft = new DraftFile(temporary);
        try
        {
            RandomAccess.Write(draft.Stream.SafeFileHandle, parts, fileOffset: 0);
        }
        catch (ArgumentOutOfRangeException exception)
        {
            // .NET reports EFBIG as an ArgumentOutOfRangeException.
            throw new IOException("The file exceeds the size limit of the file system or the process.", exception);
        }
        PrivateDirectory.Create(Path.GetDirectoryName(path)!);
        draft.Publish(path, Durability.None);
    }

    private void Load()
    {
        PrivateDirectory.Create(_path);
        foreach (var file in ListFiles(_path))
        {
            if (CacheFileInfo.Parse(file.Name, file.Length) is { } stored) Load(stored);
            else if (IsTemporary(file.Name)) file.Delete();
        }
        Index.SortByAge();
        _isLoaded = true;
    }

    private void Load(CacheFileInfo file)
    {
        var indexed = Index.Find(file.Key);
        // An earlier attempt to load can have indexed the same file.
        if (indexed?.Stamp == file.Stamp) return;
        // If a crash left two files with the same key, the newer one stays.
        if (file.Stamp < _stampMin || file.Stamp < indexed?.Stamp) Delete(file);
        else Index.Set(file);
        if (Index.MemoryBytes > IndexBytesMax) EvictOldest();
    }

    // Evicts an eighth of the entries at a time, because each call sorts them all.
    private void EvictOldest()
    {
        IsLimitedByMemory = true;
        Index.SortByAge();
        Index.Trim(long.MaxValue, IndexBytesMax - (IndexBytesMax / 8));
        _stampMin = Index.OldestStamp;
        DeleteObsolete();
    }

    private static bool IsTemporary(string name) => name.EndsWith(TemporarySuffix, StringComparison.Ordinal)
        && long.TryParse(name[..^TemporarySuffix.Length], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out _);

    private string GetPath(CacheFileInfo file) => Path.Combine(_path, file.Path);

    private void DeleteObsolete() => Index.DeleteObsolete(Delete);

    private void Delete(CacheFileInfo file)
    {
        try
        {
            File.Delete(GetPath(file));
        }
        catch (DirectoryNotFoundException)
        {
            // Operators may empty the cache directory at any time.
        }
    }
}
