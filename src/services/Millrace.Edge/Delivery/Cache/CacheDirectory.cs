using System.Globalization;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// The folder with the pictures' files. A file is written aside and moved into its place, and never changed there.
/// Changed by one thread at a time; what it throws is the disk's.
/// </summary>
internal sealed class CacheDirectory(ImageCacheOptions options, CacheIndex index, TimeProvider time)
{
    private const string TemporarySuffix = ".new";

    private static readonly EnumerationOptions Below = new()
    {
        RecurseSubdirectories = true,
        MaxRecursionDepth = 1,
        IgnoreInaccessible = false,
    };

    private readonly string _path = options.IsOn ? Path.GetFullPath(options.Folder) : "";
    private bool _isLoaded;
    private long _stamp;

    /// <summary>Reads one; from any thread.</summary>
    /// <param name="stored">Which.</param>
    /// <param name="release">Called once its bytes are given back; not where this throws.</param>
    public CacheEntry Read(CacheFileInfo stored, Action release) => CacheFile.Read(GetPath(stored), stored, release);

    /// <summary>Finds those of an earlier process, by their names; deletes what is to go.</summary>
    public void CleanUp()
    {
        if (!_isLoaded) Load();
        EnsureCapacity(0);
    }

    /// <summary>Writes one, in the place of an older one, and of others if there is no room.</summary>
    public void Write(ImageKey key, CacheEntry picture)
    {
        CleanUp();
        var head = CacheFile.SerializeHeader(CacheFileInfo.HashKey(key), picture);
        _stamp = Math.Max(_stamp + 1, time.GetUtcNow().UtcTicks);
        var stored = CacheFileInfo.Create(key, picture.Tags, _stamp, head.Length + picture.Image.Bytes.Length);
        if (!EnsureCapacity(stored.Bytes)) return;
        var (path, aside) = (GetPath(stored), GetTemporaryPath(_stamp));
        try
        {
            Write(aside, [head, picture.Image.Bytes]);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.Move(aside, path);
        }
        catch
        {
            File.Delete(aside);
            throw;
        }
        index.Add(stored);
        index.DeleteEvicted(Delete);
    }

    /// <summary>Deletes those of a tenant, of one source or with one tag where these are named.</summary>
    /// <returns>How many.</returns>
    public int Purge(string tenant, string? source, string? tag)
    {
        CleanUp();
        var whose = CacheFileInfo.HashTenant(tenant);
        ulong? ofSource = source is null ? null : CacheFileInfo.HashSource(tenant, source);
        ulong? withTag = tag is null ? null : CacheFileInfo.HashTag(tenant, tag);
        var purged = index.All.Where(stored => stored.Tenant == whose
            && (ofSource is null || stored.Source == ofSource)
            && (withTag is not { } wanted || stored.Tags.Contains(wanted))).ToList();
        purged.ForEach(index.Remove);
        index.DeleteEvicted(Delete);
        return purged.Count;
    }

    // Others who fill the disk go first: it is theirs as much.
    private bool EnsureCapacity(long bytes)
    {
        index.DeleteEvicted(Delete);
        var free = new DriveInfo(_path).AvailableFreeSpace - options.FreeBytesMin;
        var max = Math.Min(options.BytesMax, index.Bytes + free);
        while (index.Bytes + bytes > max)
        {
            if (!index.Trim()) return false;
            index.DeleteEvicted(Delete);
        }
        return true;
    }

    private static void Write(string path, IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
        try
        {
            RandomAccess.Write(file, parts, fileOffset: 0);
        }
        catch (ArgumentOutOfRangeException exception)
        {
            // So .NET tells that the disk, or a limit, takes no file of this size.
            throw new IOException("The file exceeds the size limit of the file system or the process.", exception);
        }
    }

    private void Load()
    {
        Directory.CreateDirectory(_path);
        var found = new List<CacheFileInfo>();
        foreach (var file in new DirectoryInfo(_path).EnumerateFiles("*", Below))
        {
            if (CacheFileInfo.Read(file.Name, file.Length) is { } stored) found.Add(stored);
            else if (IsTemporary(file.Name)) file.Delete();
        }
        // The latest of a key stays, and is the last to go for others.
        foreach (var stored in found.OrderBy(stored => stored.Stamp)) index.Add(stored);
        _isLoaded = true;
    }

    private static bool IsTemporary(string name) => name.EndsWith(TemporarySuffix, StringComparison.Ordinal)
        && long.TryParse(name[..^TemporarySuffix.Length], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out _);

    private string GetTemporaryPath(long stamp) =>
        Path.Combine(_path, stamp.ToString("x16", CultureInfo.InvariantCulture) + TemporarySuffix);

    private string GetPath(CacheFileInfo stored) => Path.Combine(_path, stored.Path);

    private void Delete(CacheFileInfo stored)
    {
        try
        {
            File.Delete(GetPath(stored));
        }
        catch (DirectoryNotFoundException)
        {
            // Somebody has emptied the folder, as they may.
        }
    }
}
