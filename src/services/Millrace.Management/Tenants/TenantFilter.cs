using System.Text;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>Criteria for selecting tenants. Null properties are ignored.</summary>
public sealed record TenantFilter
{
    internal const string IdPrefix = "t-";

    public TenantState? State { get; init; }

    /// <summary>Text that the name contains, in any case, or with which the ID starts.</summary>
    public string? Search { get; init; }

    /// <summary>One of the tenant's host names.</summary>
    public string? Host { get; init; }

    internal IQueryable<TenantRow> Apply(ManagementDb db)
    {
        var rows = db.Tenants.AsNoTracking().Where(row => !row.IsRemoved);
        if (State is { } state) rows = rows.Where(row => row.State == state);
        if (Host?.ToLowerInvariant() is { } name)
        {
            var owners = db.Hosts.Where(host => host.Host == name).Select(host => host.Tenant);
            rows = rows.Where(row => owners.Contains(row.Id));
        }
        return Search is { Length: > 0 } text ? Match(rows, text, db is SqliteDb) : rows;
    }

    private static IQueryable<TenantRow> Match(IQueryable<TenantRow> rows, string text, bool isSqlite)
    {
        // Without this condition, a search for "t" would match every ID.
        var isId = text.StartsWith(IdPrefix, StringComparison.Ordinal);
        var (glob, like) = (ToGlob(text), EscapeLike(text));
        var (start, part) = (like + "%", "%" + like + "%");
        return isSqlite
            ? rows.Where(row => EF.Functions.Glob(row.Name, glob) || (isId && EF.Functions.Like(row.Id, start, "\\")))
            : rows.Where(row => EF.Functions.ILike(row.Name, part, "\\")
                || (isId && EF.Functions.Like(row.Id, start, "\\")));
    }

    // SQLite's LIKE ignores the case of ASCII letters only, so each letter becomes a set of both cases.
    private static string ToGlob(string text) => "*" + string.Concat(text.EnumerateRunes().Select(
        rune => Rune.IsLetter(rune) || rune.Value is '*' or '?' or '['
            ? $"[{rune}{Rune.ToLowerInvariant(rune)}{Rune.ToUpperInvariant(rune)}]"
            : rune.ToString())) + "*";

    private static string EscapeLike(string text) =>
        string.Concat(text.Select(letter => letter is '%' or '_' or '\\' ? $"\\{letter}" : $"{letter}"));
}
