namespace Millrace.Originals;

/// <summary>
/// Combines the pages that the current and the previous library have returned for one query. Where both have a path or
/// an ID, the current library's item is used.
/// </summary>
internal static class PageMerge
{
    private static readonly Comparer<string> Ascending = Comparer<string>.Create(string.CompareOrdinal);
    private static readonly Comparer<string> Descending =
        Comparer<string>.Create((one, other) => string.CompareOrdinal(other, one));

    public static OriginalPage Merge(OriginalPage current, OriginalPage previous, OriginalQuery query)
    {
        var originals = current.Originals.UnionBy(previous.Originals, each => each.Path).ToList();
        var folders = current.Folders.Union(previous.Folders).ToList();
        var paths = originals.Select(each => each.Path).Concat(folders);
        var next = FindEnd(paths, [current.Next, previous.Next], query.Limit, Ascending);
        return current with
        {
            Originals = [.. Cut(originals, each => each.Path, next, Ascending)],
            Folders = [.. Cut(folders, each => each, next, Ascending)],
            Next = next,
            StoredBytes = current.StoredBytes + previous.StoredBytes,
            StoredCount = current.StoredCount + previous.StoredCount,
        };
    }

    public static TrashPage Merge(TrashPage current, TrashPage previous, TrashQuery query)
    {
        var order = query.IsOldestFirst ? Ascending : Descending;
        var entries = current.Entries.UnionBy(previous.Entries, each => each.Id).ToList();
        var next = FindEnd(entries.Select(each => each.Id), [current.Next, previous.Next], query.Limit, order);
        var keep = current.Keep == OriginalTrash.KeepDefault ? previous.Keep : current.Keep;
        return new(
            [.. Cut(entries, each => each.Id, next, order)], next, keep, current.Count + previous.Count,
            current.Bytes + previous.Bytes);
    }

    // The result ends where the first of the pages ends, because that library's later items are unknown.
    private static string? FindEnd(IEnumerable<string> keys, string?[] ends, int limit, Comparer<string> order)
    {
        var sorted = keys.Order(order).ToList();
        var lastWithinLimit = sorted.Count > limit ? sorted[limit - 1] : null;
        return ends.Append(lastWithinLimit).OfType<string>().Min(order);
    }

    private static IEnumerable<T> Cut<T>(List<T> items, Func<T, string> getKey, string? end, Comparer<string> order) =>
        items.Where(item => end is null || order.Compare(getKey(item), end) <= 0).OrderBy(getKey, order);
}
