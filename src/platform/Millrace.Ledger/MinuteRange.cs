using Millrace.Core.Usage;

namespace Millrace.Ledger;

/// <summary>A range of minutes, each expressed as whole minutes since the Unix epoch.</summary>
/// <param name="From">The first minute (inclusive).</param>
/// <param name="Until">End of the range (exclusive).</param>
internal readonly record struct MinuteRange(long From, long Until)
{
    // Length of the first subrange, in minutes, when the caller may stop reading early.
    private const long FirstPart = 15;

    public const int Day = 24 * 60;

    /// <summary>Maximum length of a range, in days.</summary>
    public const int DaysMax = 400;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>Returns the minutes that start within a time range.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The range is longer than 400 days.</exception>
    public static MinuteRange Between(DateTimeOffset from, DateTimeOffset until)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(until - from, TimeSpan.FromDays(DaysMax), nameof(until));
        return new MinuteRange(
            ToMinuteNumber(UsagePeriods.Ceiling(from, Minute)), ToMinuteNumber(UsagePeriods.Ceiling(until, Minute)));
    }

    /// <summary>Returns the minutes of a range of whole days.</summary>
    /// <exception cref="ArgumentException">The range includes part of a day, or is longer than 400 days.</exception>
    public static MinuteRange BetweenDays(DateTimeOffset from, DateTimeOffset until)
    {
        var range = Between(from, until);
        return range.From % Day == 0 && range.Until % Day == 0
            ? range
            : throw new ArgumentException("The range must start and end at midnight UTC.", nameof(from));
    }

    /// <summary>Returns the number of the minute that contains the specified time.</summary>
    public static long ToMinuteNumber(DateTimeOffset at) => ToMinuteNumber(GetMinuteStart(at).ToUnixTimeSeconds());

    /// <summary>Rounds a time down to the start of its minute.</summary>
    public static DateTimeOffset GetMinuteStart(DateTimeOffset at) => UsagePeriods.Floor(at, Minute);

    /// <summary>Returns the start time of a minute number.</summary>
    public static DateTimeOffset GetMinuteStart(long minute) => DateTimeOffset.FromUnixTimeSeconds(minute * 60);

    /// <summary>Splits the range at day boundaries.</summary>
    public IEnumerable<MinuteRange> SplitByDay() => Split(Day);

    /// <summary>
    /// Splits the range into subranges that double in length from 15 minutes to one day. A caller that stops early has
    /// then read at most about twice the data it needed.
    /// </summary>
    public IEnumerable<MinuteRange> SplitExponentially() => Split(FirstPart);

    private IEnumerable<MinuteRange> Split(long length)
    {
        for (var from = From; from < Until; length = Math.Min(length * 2, Day))
        {
            var until = Math.Min(Math.Min(Until, from + length), from - (from % Day) + Day);
            yield return new MinuteRange(from, until);
            from = until;
        }
    }

    private static long ToMinuteNumber(long seconds) => seconds / 60;
}
