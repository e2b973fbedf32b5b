using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Millrace.Management.Store;

namespace Millrace.Management.Feed;

/// <summary>
/// Names a change so that only databases that have it know the name: by its revision, and by a hash of who did what and
/// when. A backup that was played back lacks it, or has another change of that revision. Who knows a change has all
/// before it too, as changes follow one another.
/// </summary>
internal static class HistoryMark
{
    private const int HashBytes = 12;

    // Of a database that nobody has changed yet: it is the beginning of every history.
    private const string Beginning = "0";

    /// <summary>The name of the newest change up to a revision.</summary>
    public static async Task<string> OfAsync(ManagementDb db, long head, CancellationToken cancellationToken)
    {
        var newest = await db.Audit.AsNoTracking().Where(row => row.Part == 0 && row.Revision <= head)
            .OrderByDescending(row => row.Revision).FirstOrDefaultAsync(cancellationToken);
        return newest is null ? Beginning : Of(newest);
    }

    /// <summary>Whether a name is that of a change of this database.</summary>
    /// <param name="db">The database.</param>
    /// <param name="mark">As <see cref="OfAsync"/> gave it; null: the reader has none, and is believed.</param>
    /// <param name="cancellationToken">Ends the looking.</param>
    public static async Task<bool> IsKnownAsync(ManagementDb db, string? mark, CancellationToken cancellationToken)
    {
        if (mark is null or Beginning) return true;
        var text = mark.Split('-')[0];
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)) return false;
        var row = await db.Audit.AsNoTracking().SingleOrDefaultAsync(
            each => each.Revision == revision && each.Part == 0, cancellationToken);
        return row is not null && Of(row) == mark;
    }

    private static string Of(AuditRow row)
    {
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{row.At.ToUnixTimeMilliseconds()}\n{row.Actor}\n{row.Action}\n{row.Subject}\n{row.Before}\n{row.After}");
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, HashBytes));
        return string.Create(CultureInfo.InvariantCulture, $"{row.Revision}-{hash}");
    }
}
