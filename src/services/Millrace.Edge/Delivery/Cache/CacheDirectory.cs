using System.Collections.Concurrent;
using System.Globalization;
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

    private readonly ImageCacheOptions _options;
    private readonly PurgeLog _purges;
    private readonly TimeProvider _time;
    private readonly string _path;
    private readonly ConcurrentQueue<CacheFileInfo> _obsolete = new();
    private volatile bool _isLoaded;
    private long _stamp;

    public CacheDirectory(ImageCacheOptions options, PurgeLog purges, TimeProvider time)
    {
        (_options, _purges, _time) = (options, purges, time);
        _path = options.IsOn ? Path.GetFullPath(options.Folder) : "";
        Index = new(_obsolete.Enqueue);
    }

    /// <summary>The files that can be served. <see cref="CleanUp"/> deletes the files of removed entries.</summary>
    public CacheIndex<UInt128, CacheFileInfo> Index { get; }

    /// <summary>Whether the index includes the files that earlier processes wrote.</summary>
    public bool IsLoaded => _isLoaded;

    /// <summary>Whether any file of a removed entry has not been deleted yet.</summary>
    public bool HasObsoleteFiles => !_obsolete.IsEmpty;

    /// <summary>Whether other data has left less than <see cref="ImageCacheOptions.FreeBytesMin"/> free.</summary>
    public bool IsOutOfSpace { get; private set; }

    /// <inheritdoc cref="CacheFile.Read(string, CacheFileInfo, Action)"/>
    public CacheEntry Read(CacheFileInfo file, Action release) => CacheFile.Read(GetPath(file), file, release);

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
        if (!_purges.TryCommit(lease, () => Add(file))) _obsolete.Enqueue(file);
        DeleteObsolete();
    }

    private void Add(CacheFileInfo file) => Index.Set(file.Key, file, file.Labels, file.DiskBytes);

    // The cache shrinks when other data fills the disk.
    private bool TryMakeRoom(long bytes)
    {
        DeleteObsolete();
        Directory.CreateDirectory(_path);
        var available = Index.Bytes + new DriveInfo(_path).AvailableFreeSpace - _options.FreeBytesMin;
        var limit = Math.Min(_options.BytesMax, available) - bytes;
        Index.Trim(limit);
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
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        draft.Publish(path, Durability.None);
    }

    private void Load()
    {
        var root = Directory.CreateDirectory(_path);
        // Other directories, such as lost+found, belong to someone else and may be unreadable.
        var own = root.EnumerateDirectories().Where(each => each.Name.Length == 2 && each.Name.All(Uri.IsHexDigit));
        var found = new List<CacheFileInfo>();
        foreach (var file in own.Append(root).SelectMany(directory => directory.EnumerateFiles()))
        {
            if (!file.Exists) continue;
            if (CacheFileInfo.Parse(file.Name, file.Length) is { } stored) found.Add(stored);
            else if (IsTemporary(file.Name)) file.Delete();
        }
        // If a crash left two files with the same key, the newer one replaces the older one.
        foreach (var file in found.OrderBy(file => file.Stamp)) Add(file);
        _isLoaded = true;
    }

    private static bool IsTemporary(string name) => name.EndsWith(TemporarySuffix, StringComparison.Ordinal)
        && long.TryParse(name[..^TemporarySuffix.Length], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out _);

    private string GetPath(CacheFileInfo file) => Path.Combine(_path, file.Path);

    // If a deletion fails, the file stays in the queue for the next attempt.
    private void DeleteObsolete()
    {
        while (_obsolete.TryPeek(out var file))
        {
            try
            {
                File.Delete(GetPath(file));
            }
            catch (DirectoryNotFoundException)
            {
                // Operators may empty the cache directory at any time.
            }
            _obsolete.TryDequeue(out _);
        }
    }
}
