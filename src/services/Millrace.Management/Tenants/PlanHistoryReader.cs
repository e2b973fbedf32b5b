using Microsoft.EntityFrameworkCore;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>Reads the plan history of all tenants, including deleted tenants, for billing.</summary>
public sealed class PlanHistoryReader
{
    private readonly DatabaseConnector _database;

    internal PlanHistoryReader(DatabaseConnector database) => _database = database;

    /// <summary>Reads a page of tenants, ordered by ID.</summary>
    /// <param name="after">The last ID of the previous page, or null for the first page.</param>
    /// <param name="limit">The page size. A shorter page is the last one.</param>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public Task<List<TenantPlans>> ReadAsync(string? after, int limit, CancellationToken cancellationToken) =>
        ReadAsync(
            rows => (after is null ? rows : rows.Where(row => string.Compare(row.Id, after) > 0))
                .OrderBy(row => row.Id).Take(limit),
            cancellationToken);

    /// <summary>Reads one tenant. Returns null if the tenant does not exist.</summary>
    /// <exception cref="ManagementStoreException">The database operation failed.</exception>
    public async Task<TenantPlans?> FindAsync(string tenant, CancellationToken cancellationToken) =>
        (await ReadAsync(rows => rows.Where(row => row.Id == tenant), cancellationToken)).SingleOrDefault();

    private Task<List<TenantPlans>> ReadAsync(
        Func<IQueryable<TenantRow>, IQueryable<TenantRow>> filter, CancellationToken cancellationToken) =>
        _database.ReadAsync(async db =>
        {
            var page = await filter(db.Tenants.AsNoTracking())
                .Select(row => new { row.Id, row.Name, row.DeletedAt }).ToListAsync(cancellationToken);
            if (page.Count == 0) return [];

            // For a list of IDs instead of a range, PostgreSQL scans the whole table.
            var (first, last) = (page[0].Id, page[^1].Id);
            var choices = await db.TenantPlans.AsNoTracking()
                .Where(row => string.Compare(row.Tenant, first) >= 0 && string.Compare(row.Tenant, last) <= 0)
                .OrderBy(row => row.Revision).ToListAsync(cancellationToken);
            var byTenant = choices.ToLookup(row => row.Tenant, row => new TenantPlan(row.From, row.Plan));
            return page.ConvertAll(row => new TenantPlans(
                row.Id, row.Name.Length > 0 ? row.Name : null, [.. byTenant[row.Id]], row.DeletedAt));
        });
}

/// <summary>The plan history of a tenant.</summary>
/// <param name="Tenant">The tenant ID.</param>
/// <param name="Name">The tenant's name, or null if it has been erased.</param>
/// <param name="Plans">The plan assignments, oldest first.</param>
/// <param name="Until">
/// The time deletion was requested, which ends the last assignment. Null if the tenant is not deleted.
/// </param>
public sealed record TenantPlans(string Tenant, string? Name, IReadOnlyList<TenantPlan> Plans, DateTimeOffset? Until);
