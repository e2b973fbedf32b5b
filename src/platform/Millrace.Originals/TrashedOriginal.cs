using System.Globalization;

namespace Millrace.Originals;

/// <summary>A deleted or replaced original that can be restored.</summary>
/// <param name="Id">Unique within the tenant. IDs sort by <see cref="DeletedAt"/>.</param>
public sealed record TrashedOriginal(string Id, bool IsReplaced, StoredOriginal Original)
{
    private const int TimeDigits = 12;
    private const int IdLength = TimeDigits + 14;

    /// <summary>The time of the deletion or replacement, to the millisecond.</summary>
    public DateTimeOffset DeletedAt => GetTime(Id);

    /// <summary>Whether release 0.6 has evicted the file, so that only this record of it remains.</summary>
    public bool IsEvicted { get; init; }

    public static bool IsId(string text) => text.Length == IdLength && text.All(char.IsAsciiHexDigitLower);

    /// <summary>Returns a text that sorts before the IDs of this time and after all earlier IDs.</summary>
    internal static string GetIdPrefix(DateTimeOffset time) =>
        Math.Max(0, time.ToUnixTimeMilliseconds()).ToString("x12", CultureInfo.InvariantCulture);

    /// <param name="index">Distinguishes the entries of one commit.</param>
    internal static string CreateId(DateTimeOffset time, long commit, int index) =>
        string.Create(CultureInfo.InvariantCulture, $"{GetIdPrefix(time)}{commit:x10}{index:x4}");

    internal static DateTimeOffset GetTime(string id) => DateTimeOffset.FromUnixTimeMilliseconds(
        long.Parse(id.AsSpan(0, TimeDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));

    /// <summary>Returns the time of the oldest item in a trash's tree, or null if the tree is empty.</summary>
    internal static DateTimeOffset? GetFirstTime(IndexNode root) =>
        root is { Originals: [], Children: [] } ? null : GetTime(root.GetFirstPath());

    internal static TrashedOriginal FromItem(StoredOriginal item) =>
        new(item.Path, item.Trashed!.IsReplaced, item with { Path = item.Trashed.Path, Trashed = null });

    /// <summary>Returns the item of the trash's tree, which has the ID in place of the path.</summary>
    internal StoredOriginal ToItem() => Original with { Path = Id, Trashed = new(Original.Path, IsReplaced) };
}

/// <summary>The path that an item of the trash had, and how it left that path. The property names are stored.</summary>
public sealed record TrashOrigin(string Path, bool IsReplaced);

/// <summary>Selects entries of a trash.</summary>
/// <param name="Since">The earliest time of deletion, or null.</param>
/// <param name="Until">The latest time of deletion, or null.</param>
/// <param name="After">The <see cref="TrashPage.Next"/> of the previous page, or null for the first page.</param>
public sealed record TrashQuery(
    string Prefix = "", DateTimeOffset? Since = null, DateTimeOffset? Until = null, string? After = null,
    int Limit = 1_000)
{
    /// <summary>The ID of the only entry to select, or null.</summary>
    public string? Id { get; init; }

    public bool IsOldestFirst { get; init; }

    /// <summary>Whether to list the records of evicted entries too.</summary>
    public bool IncludesEvicted { get; init; }

    /// <summary>Returns whether an original was restored from the selected period, before a given entry.</summary>
    public bool IsSupersededBy(TrashedOriginal entry, StoredOriginal? current) => current?.RestoredFrom is { } id
        && (Since is not { } since
            || (string.CompareOrdinal(id, TrashedOriginal.GetIdPrefix(since)) >= 0
                && string.CompareOrdinal(id, entry.Id) <= 0));
}

/// <summary>A page of a trash. It can be empty although more pages follow.</summary>
/// <param name="Next">The last ID that the page covers, or null on the last page.</param>
/// <param name="Keep">The period for which the tenant's entries are kept.</param>
/// <param name="Count">The number of all of the tenant's entries.</param>
/// <param name="Bytes">The size of all of the tenant's entries.</param>
public sealed record TrashPage(
    IReadOnlyList<TrashedOriginal> Entries, string? Next, TimeSpan Keep, long Count, long Bytes);
