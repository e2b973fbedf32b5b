using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Status;
using Millrace.Management.Regions;
using Millrace.Management.Store;

namespace Millrace.Management.Status;

/// <summary>The stored reports of one region's edges.</summary>
/// <param name="Region">The region's name, or an empty string if the installation has no region records.</param>
/// <param name="Reports">The reports, newest first.</param>
internal sealed record RegionReports(string Region, IReadOnlyList<ReceivedReport> Reports)
{
    private const int ReportsMax = 500;

    /// <summary>The longest period over which availability is reported.</summary>
    public static TimeSpan LongestWindow { get; } = TimeSpan.FromDays(30);

    /// <summary>Reads the reports of all active regions, in order of name.</summary>
    public static async Task<List<RegionReports>> ReadAllAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var regions = await RegionMap.ReadAsync(db, cancellationToken);
        var all = new List<RegionReports>();
        foreach (var name in regions.Active.Select(each => each.Name).DefaultIfEmpty("").Order(StringComparer.Ordinal))
        {
            var rows = await db.EdgeReports.AsNoTracking().Where(row => row.Region == name)
                .OrderByDescending(row => row.SeenAt).Take(ReportsMax).ToListAsync(cancellationToken);
            all.Add(new(name, rows.ConvertAll(row => new ReceivedReport(
                JsonSerializer.Deserialize(row.Report, StatusProtocol.ReportType)!, row.SeenAt, row.IsFinal))));
        }
        return all;
    }

    /// <summary>Returns the reports of the edges that are still reporting, newest first.</summary>
    public List<EdgeReport> GetCurrent(DateTimeOffset now) =>
        [.. Reports.Where(each => each.IsCurrent(now)).Select(each => each.Report)];
}

/// <summary>The latest report of an edge process.</summary>
/// <param name="At">The time of receipt, according to the management service's clock.</param>
/// <param name="IsFinal">Whether the edge has shut down normally.</param>
internal sealed record ReceivedReport(EdgeReport Report, DateTimeOffset At, bool IsFinal)
{
    private const int MissedReportsMax = 3;
    private const int GraceSeconds = 10;

    public bool IsCurrent(DateTimeOffset now) =>
        !IsFinal && (now - At).TotalSeconds <= (MissedReportsMax * Report.IntervalSeconds) + GraceSeconds;
}
