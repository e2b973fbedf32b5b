using System.Globalization;
using Microsoft.AspNetCore.WebUtilities;

namespace Millrace.WebConsole.Originals;

/// <summary>What the library shows. The page's address contains all of it, so Back and bookmarks work.</summary>
/// <param name="Sort">One of <see cref="Sorts"/>.</param>
/// <param name="IsReversed">Whether the order is Z to A, oldest first or smallest first.</param>
public sealed record LibraryView(
    string Folder = "", string Search = "", string Sort = "Name", bool IsReversed = false, int Page = 1)
{
    private const int PageMax = 1_000_000;

    public static IReadOnlyList<string> Sorts { get; } = ["Name", "Date", "Size"];

    public string Direction => Sort switch
    {
        "Date" => IsReversed ? "Oldest first" : "Newest first",
        "Size" => IsReversed ? "Smallest first" : "Largest first",
        _ => IsReversed ? "Z to A" : "A to Z",
    };

    public string Address => QueryHelpers.AddQueryString(OriginalPaths.GetPage(Folder), new Dictionary<string, string?>
    {
        ["search"] = Search.Length > 0 ? Search : null,
        ["sort"] = Sort == Sorts[0] && !IsReversed ? null : (IsReversed ? "-" : "") + Sort.ToLowerInvariant(),
        ["page"] = Page > 1 ? Page.ToString(CultureInfo.InvariantCulture) : null,
    });

    /// <summary>Reads the parameters of an address. An invalid parameter has its default value.</summary>
    public static LibraryView Parse(string? folder, string? search, string? sort, string? page) => new(
        OriginalPaths.ToFolder(folder), search ?? "",
        Sorts.FirstOrDefault(each => each.Equals(sort?.TrimStart('-'), StringComparison.OrdinalIgnoreCase), Sorts[0]),
        sort is ['-', ..],
        int.TryParse(page, CultureInfo.InvariantCulture, out var number) ? Math.Clamp(number, 1, PageMax) : 1);

    public LibraryView Open(string folder) => this with { Folder = folder, Search = "", Page = 1 };
}

/// <summary>Keeps a tab's last view of the library while the user opens an original.</summary>
internal sealed class LibraryHistory
{
    public LibraryView Last { get; set; } = new();

    /// <summary>Returns the last view if it can contain an original, and otherwise the original's folder.</summary>
    public LibraryView GetViewWith(string path)
    {
        var folder = OriginalPaths.GetParent(path);
        if (Last.Folder == folder) return Last;
        var isInSearch = Last.Search.Length > 0 && path.StartsWith(Last.Folder, StringComparison.Ordinal);
        return isInSearch ? Last : Last.Open(folder);
    }
}
