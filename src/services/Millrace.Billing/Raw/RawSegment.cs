using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Raw;

/// <summary>A raw usage segment, as described by its object key.</summary>
/// <param name="Hour">The UTC hour that contains the timestamps of all records in the segment.</param>
/// <param name="First">Sequence number of the first record.</param>
/// <param name="Last">Sequence number of the last record.</param>
internal sealed partial record RawSegment(
    ObjectKey Key, DateTimeOffset Hour, string Recorder, long Epoch, long First, long Last)
{
    /// <summary>The store that contains the segment.</summary>
    public UsageSource Source { get; } = UsageSource.FromKey(Key.ToString());

    /// <summary>The segment's key within its store.</summary>
    public string UnqualifiedKey => Key.ToString()[Source.KeyPrefix.Length..];

    public EpochId EpochId { get; } = new(UsageSource.FromKey(Key.ToString()).NamePrefix + Recorder, Epoch);

    /// <summary>Parses an object key. Returns null if the key is not a segment key.</summary>
    public static RawSegment? TryParse(ObjectKey key)
    {
        var match = Pattern().Match(key.ToString());
        if (!match.Success || ParseHour(match) is not { } hour) return null;
        var isRight = TryParseNumber(match, "epoch", out var epoch) & TryParseNumber(match, "first", out var first)
            & TryParseNumber(match, "last", out var last);
        return isRight && first >= 1 && first <= last
            ? new(key, hour, match.Groups["recorder"].Value, epoch, first, last)
            : null;
    }

    /// <summary>
    /// Returns whether two segments come from the same process run (epoch) and have overlapping sequence numbers.
    /// </summary>
    public bool Overlaps(RawSegment other) => EpochId == other.EpochId && First <= other.Last && other.First <= Last;

    private static DateTimeOffset? ParseHour(Match match) => DateTimeOffset.TryParseExact(
        $"{match.Groups["date"].Value} {match.Groups["hour"].Value}", "yyyy-MM-dd HH", CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal, out var hour)
        ? hour
        : null;

    private static bool TryParseNumber(Match match, string group, out long number) =>
        long.TryParse(match.Groups[group].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out number);

    [GeneratedRegex("^(?:" + UsageSource.KeyRoot + "[^/]+/)?" + UsageKeys.Raw
        + @"region=[^/]+/date=(?<date>[0-9-]{10})/hour=(?<hour>[0-9]{2})/"
        + @"(?<recorder>[a-z0-9-]{1,64})\.(?<epoch>[0-9]{1,19})\."
        + @"(?<first>[0-9]{12,19})-(?<last>[0-9]{12,19})\.parquet$")]
    private static partial Regex Pattern();
}

/// <summary>Identifies an epoch, which is one run of a recorder (an edge or worker) from startup to exit.</summary>
/// <param name="Recorder">The recorder's name, qualified by its <see cref="UsageSource"/>.</param>
/// <param name="Epoch">The startup time, in Unix milliseconds.</param>
internal readonly record struct EpochId(string Recorder, long Epoch) : IComparable<EpochId>
{
    public int CompareTo(EpochId other)
    {
        var order = string.CompareOrdinal(Recorder, other.Recorder);
        return order != 0 ? order : Epoch.CompareTo(other.Epoch);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Recorder}.{Epoch}");
}

/// <summary>A segment together with its manifest and validation result.</summary>
/// <param name="Manifest">The manifest, or null if it could not be read.</param>
/// <param name="Fault">The reason why the segment is unusable, or null if it is valid.</param>
internal sealed record FoundSegment(RawSegment Segment, UsageManifest? Manifest, string? Fault);
