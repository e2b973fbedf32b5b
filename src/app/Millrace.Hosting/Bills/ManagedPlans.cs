using System.Runtime.CompilerServices;
using Millrace.Billing.Plans;
using Millrace.Management.Plans;
using Millrace.Management.Store;
using Millrace.Management.Tenants;

namespace Millrace.Hosting.Bills;

/// <summary>Reads each tenant's plan and price history from the management database.</summary>
internal sealed class ManagedPlans(PlanHistoryReader choices, PlanRepository plans) : IPlanHistory
{
    private const int PageTenants = 1_000;

    public async IAsyncEnumerable<PlanPeriod> ReadAsync(
        DateTimeOffset from, DateTimeOffset until, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var versions = new Dictionary<string, IReadOnlyList<PriceVersion>>(StringComparer.Ordinal);
        foreach (var tenant in await ReadTenantsAsync(cancellationToken))
        {
            var planPeriods = await BuildAsync(tenant, versions, cancellationToken);
            foreach (var planPeriod in planPeriods.Where(each => each.Overlaps(from, until))) yield return planPeriod;
        }
    }

    public async IAsyncEnumerable<PlanPeriod> ReadTenantAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await ReadAsync(() => choices.FindAsync(tenant, cancellationToken)) is not { } found) yield break;
        var planPeriods = await BuildAsync(found, [], cancellationToken);
        foreach (var planPeriod in planPeriods.Where(each => each.Overlaps(from, until))) yield return planPeriod;
    }

    private async Task<IEnumerable<PlanPeriod>> BuildAsync(
        TenantPlans tenant, Dictionary<string, IReadOnlyList<PriceVersion>> versions,
        CancellationToken cancellationToken)
    {
        foreach (var choice in tenant.Plans.Where(choice => !versions.ContainsKey(choice.Plan)))
            versions[choice.Plan] = await ReadVersionsAsync(choice.Plan, cancellationToken);
        var own = tenant.Plans.Select(choice => new PlanChoice(choice.Plan, choice.From, tenant.Until)).ToList();
        return PlanPeriods.Build(tenant.Tenant, own, plan => versions[plan])
            .Select(planPeriod => planPeriod with { TenantName = tenant.Name });
    }

    // Sort in memory, because the database might use a locale-specific collation and invoices need ordinal order.
    private async Task<List<TenantPlans>> ReadTenantsAsync(CancellationToken cancellationToken)
    {
        var tenants = new List<TenantPlans>();
        string? after = null;
        while (true)
        {
            var page = await ReadAsync(() => choices.ReadAsync(after, PageTenants, cancellationToken));
            tenants.AddRange(page);
            if (page.Count < PageTenants) break;
            after = page[^1].Tenant;
        }
        tenants.Sort((one, other) => string.CompareOrdinal(one.Tenant, other.Tenant));
        return tenants;
    }

    private async Task<IReadOnlyList<PriceVersion>> ReadVersionsAsync(string plan, CancellationToken cancellationToken)
    {
        var history = await ReadAsync(() => plans.ListVersionsAsync(plan, cancellationToken));
        return [.. history.Select(version =>
            new PriceVersion(version.Version, version.From, PlanPrices.FromTerms(version.Terms)))];
    }

    private static async Task<T> ReadAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (ManagementStoreException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
