using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Core.Originals;

namespace Millrace.WebConsole.Originals;

/// <summary>
/// Up to 5,000 entries of a folder or a search. The API lists only in the order of paths, so the console sorts them. A
/// longer list is read in parts, and keeps the API's order.
/// </summary>
/// <param name="Offset">The number of entries before this part.</param>
internal sealed partial record Listing(int Offset, OriginalPageDto Entries)
{
    public const int EntriesMax = 5_000;

    public bool IsSortable => Offset == 0 && Entries.Next is null;

    /// <summary>The number of entries up to the end of this part.</summary>
    public int End => Offset + Entries.Folders!.Count + Entries.Originals.Count;

    /// <summary>Reads the part that contains an entry, or the last part if there are fewer entries.</summary>
    /// <param name="list">Requests the page with a cursor and a maximum number of entries.</param>
    public static async Task<Listing> ReadAsync(Func<string?, int, Task<OriginalPageDto>> list, int index)
    {
        var (offset, cursor) = (0, (string?)null);
        var (folders, originals) = (new List<string>(), new List<OriginalDto>());
        while (true)
        {
            var page = await list(cursor, EntriesMax - folders.Count - originals.Count);
            folders.AddRange(page.Folders ?? []);
            originals.AddRange(page.Originals);
            var isFull = folders.Count + originals.Count == EntriesMax;
            if (page.Next is null || (isFull && index < offset + EntriesMax))
                return new(offset, page with { Folders = folders, Originals = originals });
            if (isFull) (offset, folders, originals) = (offset + EntriesMax, [], []);
            cursor = page.Next;
        }
    }

    public bool Contains(int index) => index >= Offset && (index < End || Entries.Next is null);

    /// <summary>Returns the folders and then the files. Folders have no date or size, so they sort by name.</summary>
    public List<LibraryEntry> Sort(LibraryView view) =>
    [
        .. Sort(Entries.Folders!.Select(path => new LibraryEntry(path, null)), view.Sort == "Name" ? view : new()),
        .. Sort(Entries.Originals.Select(original => new LibraryEntry(original.Path, original)), view),
    ];

    private IEnumerable<LibraryEntry> Sort(IEnumerable<LibraryEntry> entries, LibraryView view)
    {
        if (!IsSortable) return entries;
        var sorted = entries.OrderByDescending(entry => view.Sort switch
        {
            "Date" => entry.Original!.ModifiedAt.UtcTicks,
            "Size" => entry.Original!.Bytes,
            _ => 0,
        }).ThenBy(entry => GetNaturalKey(OriginalPaths.GetName(entry.Path)), StringComparer.Ordinal);
        return view.IsReversed ? sorted.Reverse() : sorted;
    }

    // CompareOptions.NumericOrdering needs ICU, which the server does not load. A number sorts by its length first,
    // and "a.jpg" sorts before "a copy.jpg".
    private static string GetNaturalKey(string name) => Number().Replace(
        OriginalPath.RemoveAccents(name.TrimEnd('/')).ToLowerInvariant().Replace('.', '\0'),
        number => number.Groups[1].Length.ToString("D4", CultureInfo.InvariantCulture) + number.Groups[1].Value);

    [GeneratedRegex("0*([0-9]+)")]
    private static partial Regex Number();
}

/// <param name="Original">The file, or null for a folder.</param>
internal sealed record LibraryEntry(string Path, OriginalDto? Original);
