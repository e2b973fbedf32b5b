using Millrace.Client;
using Millrace.Convert;

namespace Millrace.StoredOriginals;

/// <summary>
/// Decides whether an original lacks its file because the file was deleted, or because the scan may have missed it. An
/// unmounted disk looks like a dangling link, or like a directory without images.
/// </summary>
internal sealed class ScanGaps
{
    private readonly ILookup<string, string> _directories;
    private readonly ILookup<string, string> _unread;
    private readonly HashSet<string> _withImages;

    /// <param name="getKey">Returns the normalized name of a local path, relative to the root of the scan.</param>
    public ScanGaps(DirectoryContent content, Func<string, string> getKey)
    {
        _directories = content.Directories.ToLookup(getKey);
        _unread = content.Unreachable.Concat(content.Own).ToLookup(getKey);
        _withImages = GetAncestors(content.Images);
    }

    /// <summary>Returns the originals that must be kept, by the local path that may hide their files.</summary>
    /// <param name="missing">The originals that have no file, with their normalized names.</param>
    public Dictionary<string, List<Original>> FindSpared(IEnumerable<(Original Original, string Key)> missing)
    {
        var spared = new Dictionary<string, List<Original>>();
        foreach (var group in missing.GroupBy(each => FindNearestEntry(each.Key), each => each.Original))
        {
            var gap = _unread[group.Key].FirstOrDefault()
                ?? _directories[group.Key].FirstOrDefault(directory => !_withImages.Contains(directory));
            if (gap is not null) spared[gap] = [.. group];
        }
        return spared;
    }

    // Returns an empty string for the root, which always has images.
    private string FindNearestEntry(string key)
    {
        if (_unread.Contains(key)) return key;
        do
        {
            key = Path.GetDirectoryName(key) ?? "";
        }
        while (key.Length > 0 && !_unread.Contains(key) && !_directories.Contains(key));
        return key;
    }

    private static HashSet<string> GetAncestors(IReadOnlyList<string> paths)
    {
        var ancestors = new HashSet<string>();
        foreach (var path in paths)
        {
            var directory = Path.GetDirectoryName(path);
            while (directory is not null && ancestors.Add(directory)) directory = Path.GetDirectoryName(directory);
        }
        return ancestors;
    }
}
