using Millrace.Core.Tickets;

namespace Millrace.Core.Usage;

/// <summary>The interval by which usage is aggregated. All intervals are aligned to UTC.</summary>
public enum UsageGranularity
{
    /// <summary>One total per minute.</summary>
    Minute = 0,

    /// <summary>One total per hour.</summary>
    Hour = 1,

    /// <summary>One total per day, starting at midnight UTC.</summary>
    Day = 2,
}

/// <summary>Aggregates per-minute usage totals into longer intervals.</summary>
public static class UsagePeriods
{
    /// <summary>Returns the length of one interval.</summary>
    public static TimeSpan Length(this UsageGranularity granularity) => granularity switch
    {
        UsageGranularity.Minute => TimeSpan.FromMinutes(1),
        UsageGranularity.Hour => TimeSpan.FromHours(1),
        UsageGranularity.Day => TimeSpan.FromDays(1),
        _ => throw new ArgumentOutOfRangeException(nameof(granularity), granularity, "Unknown granularity."),
    };

    /// <summary>Rounds a time down to the start of its interval.</summary>
    public static DateTimeOffset Floor(DateTimeOffset at, TimeSpan length) =>
        new(at.UtcTicks - (at.UtcTicks % length.Ticks), TimeSpan.Zero);

    /// <summary>Rounds a time up to the next interval boundary. A time on a boundary is unchanged.</summary>
    public static DateTimeOffset Ceiling(DateTimeOffset at, TimeSpan length)
    {
        var floor = Floor(at, length);
        return floor == at ? floor : floor + length;
    }

    /// <summary>
    /// Adds two totals of the same tenant, lane and class. The result has the minute of the first total.
    /// </summary>
    /// <exception cref="OverflowException">A value exceeds the 64-bit range.</exception>
    public static UsageSum Add(UsageSum one, UsageSum other) => checked(one with
    {
        Answers = one.Answers + other.Answers,
        Billable = one.Billable + other.Billable,
        BytesIn = one.BytesIn + other.BytesIn,
        BytesOut = one.BytesOut + other.BytesOut,
        Pixels = one.Pixels + other.Pixels,
    });

    /// <summary>Aggregates chronologically ordered totals by day, lane and class.</summary>
    public static IAsyncEnumerable<UsageSum> SumByDayAsync(IAsyncEnumerable<UsageSum> sums) =>
        AggregateAsync(sums, UsageGranularity.Day).SelectMany(day => day);

    /// <summary>
    /// Aggregates totals by interval and yields one list per interval, ordered by lane and class. Only one interval is
    /// held in memory at a time.
    /// </summary>
    /// <param name="sums">The totals, in chronological order.</param>
    public static async IAsyncEnumerable<IReadOnlyList<UsageSum>> AggregateAsync(
        IAsyncEnumerable<UsageSum> sums, UsageGranularity granularity)
    {
        var period = new SortedDictionary<(Lane, UsageClass), UsageSum>();
        var current = default(DateTimeOffset);
        await foreach (var sum in sums)
        {
            var begins = Floor(sum.Minute, granularity.Length());
            if (period.Count > 0 && begins != current)
            {
                yield return [.. period.Values];
                period.Clear();
            }
            current = begins;
            var key = (sum.Lane, sum.Class);
            period[key] = period.TryGetValue(key, out var known) ? Add(known, sum) : sum with { Minute = begins };
        }
        if (period.Count > 0) yield return [.. period.Values];
    }
}
