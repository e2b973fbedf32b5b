using System.Text;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>Criteria for selecting tenants. Null properties are ignored.</summary>
public sealed record TenantFilter
{
    internal const string IdPrefix = "t-";

    // The Latin, Greek and Cyrillic letters, by their lowercase form without accents.
    private static readonly ILookup<string, Rune> Variants = Enumerable.Range('A', 0x500 - 'A')
        .Concat(Enumerable.Range(0x1E00, 0x100)).Select(code => new Rune(code)).Where(Rune.IsLetter).ToLookup(Fold);

    public TenantState? State { get; init; }

    /// <summary>Text that the name contains, in any case and with any accents, or with which the ID starts.</summary>
    public string? Search { get; init; }

    /// <summary>One of the tenant's host names.</summary>
    public string? Host { get; init; }

    /// <summary>Whether the tenants are ordered by their lowercase names instead of their IDs.</summary>
    public bool OrdersByName { get; init; }

    /// <summary>Selects the matching tenants that follow the one with the ID <paramref name="after"/>.</summary>
    internal IQueryable<TenantRow> Apply(ManagementDb db, string? after)
    {
        var rows = db.Tenants.AsNoTracking().Where(row => !row.IsRemoved);
        if (State is { } state) rows = rows.Where(row => row.State == state);
        if (Host?.ToLowerInvariant() is { } name)
        {
            var owners = db.Hosts.Where(host => host.Host == name).Select(host => host.Tenant);
            rows = rows.Where(row => owners.Contains(row.Id));
        }
        if (Search is { Length: > 0 } text) rows = Match(rows, text, db is SqliteDb);
        if (OrdersByName) return OrderByName(db, rows, after);
        if (Search is { Length: > 0 }) return Scan(rows, after ?? "");
        if (after is not null) rows = rows.Where(row => string.Compare(row.Id, after) > 0);
        return rows.OrderBy(row => row.Id);
    }

#pragma warning disable CA1304, CA1311, CA1862 // The database evaluates these expressions.
    private static IQueryable<TenantRow> OrderByName(ManagementDb db, IQueryable<TenantRow> rows, string? after)
    {
        var last = db.Tenants.Where(row => row.Id == after).Select(row => row.Name.ToLower());
        if (after is not null)
        {
            rows = rows.Where(row => string.Compare(row.Name.ToLower(), last.First()) > 0
                || (row.Name.ToLower() == last.First() && string.Compare(row.Id, after) > 0));
        }
        return rows.OrderBy(row => row.Name.ToLower()).ThenBy(row => row.Id);
    }
#pragma warning restore CA1304, CA1311, CA1862

    // A search for a rare name reads every row, which is several times slower in the order of the ID index than in
    // storage order. Appending an empty string prevents the database from using that index.
    private static IQueryable<TenantRow> Scan(IQueryable<TenantRow> rows, string after) =>
        rows.Where(row => string.Compare(row.Id + "", after) > 0).OrderBy(row => row.Id + "");

    private static IQueryable<TenantRow> Match(IQueryable<TenantRow> rows, string text, bool isSqlite)
    {
        // Without this condition, a search for "t" would match every ID.
        var isId = text.StartsWith(IdPrefix, StringComparison.Ordinal);
        var start = EscapeLike(text) + "%";
        var letters = OriginalPath.RemoveAccents(text).EnumerateRunes();
        var glob = "*" + string.Concat(letters.Select(ToGlob)) + "*";
        var pattern = string.Concat(letters.Select(ToPattern));

        // A set cannot match the letters whose plain spelling has two.
        var spelled = rows.Select(row => new
        {
            Row = row,
            HasId = isId && EF.Functions.Like(row.Id, start, "\\"),
            Name = row.Name.Replace("ß", "ss").Replace("ẞ", "ss").Replace("æ", "ae").Replace("Æ", "ae")
                .Replace("œ", "oe").Replace("Œ", "oe").Replace("þ", "th").Replace("Þ", "th"),
        });
        var matches = isSqlite
            ? spelled.Where(each => EF.Functions.Glob(each.Name, glob) || each.HasId)
            : spelled.Where(each => Regex.IsMatch(each.Name, pattern) || each.HasId);
        return matches.Select(each => each.Row);
    }

    private static string ToGlob(Rune rune)
    {
        if (Rune.IsLetter(rune)) return ToSet(rune);
        return rune.Value is '*' or '?' or '[' ? $"[{rune}]" : rune.ToString();
    }

    private static string ToPattern(Rune rune) => Rune.IsLetter(rune) ? ToSet(rune) : Regex.Escape(rune.ToString());

    // Neither database ignores accents without an extension, so a letter becomes the set of its variants.
    private static string ToSet(Rune letter)
    {
        Rune[] cases = [letter, Rune.ToLowerInvariant(letter), Rune.ToUpperInvariant(letter)];
        return $"[{string.Concat(cases.Union(Variants[Fold(letter)]))}]";
    }

    private static string Fold(Rune letter) => OriginalPath.RemoveAccents(Rune.ToLowerInvariant(letter).ToString());

    private static string EscapeLike(string text) =>
        string.Concat(text.Select(letter => letter is '%' or '_' or '\\' ? $"\\{letter}" : $"{letter}"));
}
