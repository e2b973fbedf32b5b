using Microsoft.EntityFrameworkCore;
using Millrace.Core.Status;
using Millrace.Management.Feed;
using Millrace.Management.Store;

namespace Millrace.Management.Status;

/// <summary>Reads the overview of each region from the database.</summary>
internal sealed class OverviewReader(DatabaseConnector database, FeedReaderRegistry readers, TimeProvider time)
{
    /// <summary>Returns one overview per active region, in order of name.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<List<RegionOverview>> ReadAsync(CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var overviews = new List<RegionOverview>();
        foreach (var region in await StoredReports.ReadAllAsync(db, cancellationToken))
        {
            overviews.Add(new OverviewBuilder(region, time.GetUtcNow()).Build(
                await SumHoursAsync(db, region.Region, cancellationToken),
                await readers.CountInRegionAsync(db, region.Region, cancellationToken)));
        }
        return overviews;
    });

    private async Task<TrafficCounts> SumHoursAsync(ManagementDb db, string region, CancellationToken cancellationToken)
    {
        var after = time.GetUtcNow() - RegionReports.LongestWindow - TimeSpan.FromHours(1);
        var sums = await db.EdgeHours.Where(row => row.Region == region && row.At > after).GroupBy(row => row.Region)
            .Select(rows => new
            {
                Good = rows.Sum(row => row.Good),
                Bad = rows.Sum(row => row.Bad),
                Shed = rows.Sum(row => row.Shed),
            }).ToListAsync(cancellationToken);
        return sums is [var sum] ? new(sum.Good, sum.Bad, sum.Shed) : default;
    }
}
