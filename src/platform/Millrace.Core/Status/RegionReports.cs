namespace Millrace.Core.Status;

/// <summary>The latest reports of one region's edges.</summary>
/// <param name="Region">The region's name, or an empty string if the installation has no region records.</param>
/// <param name="Reports">The reports, newest first.</param>
public sealed record RegionReports(string Region, IReadOnlyList<ReceivedReport> Reports)
{
    /// <summary>The longest period over which availability is reported.</summary>
    public static TimeSpan LongestWindow { get; } = TimeSpan.FromDays(30);

    /// <summary>Returns the reports of the edges that are still reporting, newest first.</summary>
    internal List<EdgeReport> GetCurrent(DateTimeOffset now) =>
        [.. Reports.Where(each => each.IsCurrent(now)).Select(each => each.Report)];
}

/// <summary>The latest report of an edge process.</summary>
/// <param name="At">The time of receipt, according to the management service's clock.</param>
/// <param name="IsFinal">Whether the edge has shut down normally.</param>
public sealed record ReceivedReport(EdgeReport Report, DateTimeOffset At, bool IsFinal)
{
    private const int MissedReportsMax = 3;
    private const int GraceSeconds = 10;

    public bool IsCurrent(DateTimeOffset now) =>
        !IsFinal && (now - At).TotalSeconds <= (MissedReportsMax * Report.IntervalSeconds) + GraceSeconds;
}
