using System.Collections.Concurrent;
using Millrace.Core.Identity;

namespace Millrace.Webhooks.Tests;

/// <summary>A tenant directory whose webhook endpoints are set by the test.</summary>
internal sealed class FakeTenantDirectory : ITenantDirectory
{
    private readonly ConcurrentDictionary<string, TenantExtras> _extras = new(StringComparer.Ordinal);

    public TimeSpan? TimeSinceSync { get; set; } = TimeSpan.Zero;

    public TenantExtras? GetExtras(string tenant) => _extras.GetValueOrDefault(tenant);

    public IEnumerable<string> ListBudgeted() => _extras.Keys;

    public void SetBudget(string tenant, TenantBudget budget) =>
        _extras[tenant] = _extras[tenant] with { Budgets = [budget] };

    public void SetEndpoints(string tenant, params TenantEndpoint[] endpoints) =>
        _extras[tenant] = new TenantExtras { Endpoints = endpoints };
}
