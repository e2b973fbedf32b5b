using Millrace.Core.Objects;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// A file of a disk cache, with its keys in the shared cache. Both tiers have the same format, which includes the
/// position in the purge feed, so a copy is outdated by the same purges as the file.
/// </summary>
/// <param name="Markers">The empty objects through which a purge by tag finds the entry.</param>
public sealed record ExportedImage(FileInfo File, ObjectKey Key, IReadOnlyList<ObjectKey> Markers)
{
    /// <summary>The prefixes of all keys.</summary>
    public static IReadOnlyList<string> Prefixes => SharedCacheKeys.Prefixes;

    public bool FitsSharedCache => File.Length <= SharedImageCache.BytesMax;

    /// <summary>Lists the entries of a disk cache, which can be in use.</summary>
    public static IEnumerable<ExportedImage> List(ImageCacheOptions options)
    {
        if (!options.IsOn || !Directory.Exists(options.Folder)) return [];
        var purges = new PurgeLog();
        var images =
            from file in CacheDirectory.ListFiles(options.Folder)
            let stored = CacheFileInfo.Parse(file.Name, file.Length)
            where stored is not null
            orderby stored.Stamp descending
            let lease = purges.Begin(stored.Key, stored.Labels)
            select new ExportedImage(
                file, SharedCacheKeys.GetEntryKey(lease), [.. SharedCacheKeys.GetMarkerKeys(lease)]);

        // A crash can leave an older file with the same key.
        return images.DistinctBy(image => image.Key);
    }
}
