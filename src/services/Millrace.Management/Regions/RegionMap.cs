using Microsoft.EntityFrameworkCore;
using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Regions;

/// <summary>The regions at one point in time, and the assignment of feed readers to them.</summary>
/// <param name="Active">The active regions, oldest first.</param>
/// <param name="Names">The names of all regions, including removed ones.</param>
internal sealed record RegionMap(IReadOnlyList<RegionInfo> Active, IReadOnlyList<string> Names)
{
    public static async Task<RegionMap> ReadAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        var rows = await db.Regions.AsNoTracking().OrderBy(row => row.CreatedRevision)
            .Select(row => new { row.Name, row.PublicUrl, row.RemovedAt }).ToListAsync(cancellationToken);
        var active = rows.Where(row => row.RemovedAt is null);
        return new RegionMap(
            [.. active.Select(row => new RegionInfo(row.Name, new Uri(row.PublicUrl)))],
            rows.ConvertAll(row => row.Name));
    }

    /// <summary>
    /// Returns the region of a reader, or null if the installation is one implicit region. A reader that names no
    /// known region predates the records, so it belongs to the oldest region.
    /// </summary>
    /// <param name="named">The region that the reader named, if any.</param>
    public string? Assign(string? named)
    {
        if (Active.Count == 0) return null;
        return named is not null && Names.Contains(named) ? named : Active[0].Name;
    }
}
