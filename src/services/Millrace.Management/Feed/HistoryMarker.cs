using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Millrace.Management.Store;

namespace Millrace.Management.Feed;

/// <summary>
/// Creates and checks history markers. A marker identifies a change by its revision and a hash of its audit entry. A
/// database restored from an older backup either lacks that revision or has a different change there. Changes are
/// sequential, so a database that recognizes a marker also contains all earlier changes.
/// </summary>
internal static class HistoryMarker
{
    private const int HashBytes = 12;

    // The marker of a database with no changes. Every database recognizes this marker.
    private const string Beginning = "0";

    /// <summary>Returns the marker of the latest change up to a revision.</summary>
    public static async Task<string> GetLatestAsync(ManagementDb db, long head, CancellationToken cancellationToken)
    {
        var newest = await db.Audit.AsNoTracking().Where(row => row.Part == 0 && row.Revision <= head)
            .OrderByDescending(row => row.Revision).FirstOrDefaultAsync(cancellationToken);
        return newest is null ? Beginning : Compute(newest);
    }

    /// <summary>Checks whether a marker identifies a change in this database.</summary>
    /// <param name="mark">A marker from <see cref="GetLatestAsync"/>. Null is always accepted.</param>
    public static async Task<bool> IsKnownAsync(ManagementDb db, string? mark, CancellationToken cancellationToken)
    {
        if (mark is null or Beginning) return true;
        var text = mark.Split('-')[0];
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)) return false;
        var row = await db.Audit.AsNoTracking().SingleOrDefaultAsync(
            each => each.Revision == revision && each.Part == 0, cancellationToken);
        return row is not null && Compute(row) == mark;
    }

    private static string Compute(AuditRow row)
    {
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{row.At.ToUnixTimeMilliseconds()}\n{row.Actor}\n{row.Action}\n{row.Subject}\n{row.Before}\n{row.After}");
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, HashBytes));
        return string.Create(CultureInfo.InvariantCulture, $"{row.Revision}-{hash}");
    }
}
