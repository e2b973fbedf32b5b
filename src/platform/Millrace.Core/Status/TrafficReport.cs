namespace Millrace.Core.Status;

/// <summary>The responses of one edge process that count toward availability.</summary>
/// <param name="RequestsPerSecond">The rate in the current and the previous minute.</param>
/// <param name="Minutes">The counts per minute, starting with the current minute and going back.</param>
/// <param name="Hours">The counts of the hours that may have changed since the last successful report.</param>
/// <param name="Latencies">The <see cref="LatencyHistogram"/> of the last five minutes.</param>
/// <param name="Errors">The errors of the last hour, one item per error code.</param>
public sealed record TrafficReport(
    double RequestsPerSecond, IReadOnlyList<TrafficCounts> Minutes, IReadOnlyList<TrafficHour> Hours,
    IReadOnlyList<long> Latencies, IReadOnlyList<ErrorReport> Errors)
{
    /// <summary>The maximum number of minutes: one hour and the current minute.</summary>
    public const int MinutesMax = 61;

    /// <summary>The maximum number of hours. Counts are lost if the management service is down for longer.</summary>
    public const int HoursMax = 48;

    internal bool IsValid() =>
        RequestsPerSecond is >= 0 and <= EdgeReport.CountMax && HasValidLengths()
        && Minutes.Concat(Hours.Select(hour => hour.Counts))
            .SelectMany(counts => new[] { counts.Good, counts.Bad, counts.Shed })
            .Concat(Latencies).Concat(Errors.Select(error => error.Count))
            .All(count => count is >= 0 and <= EdgeReport.CountMax);

    private bool HasValidLengths() => Minutes.Count <= MinutesMax && Hours.Count <= HoursMax
        && Latencies.Count == LatencyHistogram.Length && Errors.Count <= EdgeReport.ItemsMax;
}

/// <summary>Response counts by <see cref="Availability.ResponseKind"/>, without client disconnects.</summary>
public readonly record struct TrafficCounts(long Good, long Bad, long Shed)
{
    public long GetTotal() => Good + Bad + Shed;

    public TrafficCounts Plus(TrafficCounts other) => new(Good + other.Good, Bad + other.Bad, Shed + other.Shed);
}

/// <summary>The response counts of the hour that starts at the given time.</summary>
public sealed record TrafficHour(DateTimeOffset At, TrafficCounts Counts);

/// <summary>The responses with one error code. Contains no text from clients.</summary>
/// <param name="Reason">The title of the error.</param>
/// <param name="Tenant">The tenant of the latest request, or null if it is not known.</param>
/// <param name="Job">The ID of the latest request.</param>
public sealed record ErrorReport(
    string Code, int Status, string Reason, long Count, DateTimeOffset LastAt, string? Tenant, string Job)
{
    /// <summary>Combines the items that have the same code. Returns the latest codes, newest first.</summary>
    public static IEnumerable<ErrorReport> Merge(IEnumerable<ErrorReport> errors) => errors
        .OrderByDescending(error => error.LastAt).GroupBy(error => error.Code).Take(EdgeReport.ItemsMax)
        .Select(same => same.First() with { Count = same.Sum(error => error.Count) });
}
