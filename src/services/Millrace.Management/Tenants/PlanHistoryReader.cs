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
        _database.ReadAsync(async db =>
        {
            var tenants = db.Tenants.AsNoTracking();
            if (after is not null) tenants = tenants.Where(row => string.Compare(row.Id, after) > 0);
            var page = await tenants.OrderBy(row => row.Id).Take(limit)
                .Select(row => new { row.Id, row.DeletedAt }).ToListAsync(cancellationToken);
            var ids = page.Select(row => row.Id).ToList();
            var choices = await db.TenantPlans.AsNoTracking().Where(row => ids.Contains(row.Tenant))
                .OrderBy(row => row.Revision).ToListAsync(cancellationToken);
            var byTenant = choices.ToLookup(row => row.Tenant, row => new TenantPlan(row.From, row.Plan));
            return page.ConvertAll(row => new TenantPlans(row.Id, [.. byTenant[row.Id]], row.DeletedAt));
        });
}

/// <summary>The plan history of a tenant.</summary>
/// <param name="Tenant">The tenant ID.</param>
/// <param name="Plans">The plan assignments, oldest first.</param>
/// <param name="Until">
/// The time deletion was requested, which ends the last assignment. Null if the tenant is not deleted.
/// </param>
public sealed record TenantPlans(string Tenant, IReadOnlyList<TenantPlan> Plans, DateTimeOffset? Until);
