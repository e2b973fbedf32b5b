namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>A period on the machine's monotonic clock, which all processes share. Times are in seconds.</summary>
internal readonly record struct Interval(double Start, double End)
{
    /// <summary>The current time. On Linux, .NET timestamps are <c>CLOCK_MONOTONIC</c>.</summary>
    public static double Now => (double)TimeProvider.System.GetTimestamp() / TimeProvider.System.TimestampFrequency;

    public double Seconds => End - Start;

    public bool Contains(double time) => time >= Start && time < End;

    /// <summary>Returns how many of the given intervals are open during this one, on average.</summary>
    public double GetMeanConcurrency(IEnumerable<Interval> intervals)
    {
        var (start, end) = this;
        return intervals.Sum(other => Math.Max(0, Math.Min(end, other.End) - Math.Max(start, other.Start))) / Seconds;
    }
}
