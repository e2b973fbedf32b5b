using System.Globalization;

namespace Millrace.Billing.Sealing;

/// <summary>An inclusive range of record sequence numbers.</summary>
internal readonly record struct SequenceRange(long First, long Last)
{
    public long Count => Last - First + 1;

    /// <summary>
    /// Returns the ranges between 1 and <paramref name="last"/> that are not covered by the known ranges.
    /// </summary>
    /// <param name="known">The known ranges, ordered by start. They may overlap.</param>
    /// <param name="last">The last expected sequence number, or 0 if no records are expected.</param>
    public static List<SequenceRange> FindMissing(IEnumerable<SequenceRange> known, long last)
    {
        var (missing, next) = (new List<SequenceRange>(), 1L);
        foreach (var range in known)
        {
            if (range.First > last) break;
            if (range.First > next) missing.Add(new(next, range.First - 1));
            next = Math.Max(next, range.Last + 1);
        }
        if (next <= last) missing.Add(new(next, last));
        return missing;
    }

    /// <summary>
    /// Intersects each range with <paramref name="limit"/>, preserving the order and omitting empty results.
    /// </summary>
    public static List<SequenceRange> Intersect(IEnumerable<SequenceRange> ranges, SequenceRange limit) =>
    [
        .. ranges.Select(range => new SequenceRange(
                Math.Max(range.First, limit.First), Math.Min(range.Last, limit.Last)))
            .Where(range => range.First <= range.Last),
    ];

    public override string ToString() => First == Last
        ? First.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");
}
