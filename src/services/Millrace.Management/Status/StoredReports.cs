using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Millrace.Core.Status;
using Millrace.Management.Regions;
using Millrace.Management.Store;

namespace Millrace.Management.Status;

/// <summary>Reads status reports from the database.</summary>
internal static class StoredReports
{
    private const int ReportsMax = 500;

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
}
