using System.Collections.Concurrent;
using Millrace.Core.Identity;

namespace Millrace.Webhooks.Tests;

/// <summary>A tenant directory whose webhook endpoints are set by the test.</summary>
internal sealed class FakeTenantDirectory : ITenantDirectory
{
    private readonly ConcurrentDictionary<string, TenantExtras> _extras = new(StringComparer.Ordinal);

    public TimeSpan? TimeSinceSync { get; set; } = TimeSpan.Zero;

    public TenantExtras? GetExtras(string tenant) => _extras.GetValueOrDefault(tenant);

    public void SetEndpoints(string tenant, params TenantEndpoint[] endpoints) =>
        _extras[tenant] = new TenantExtras { Endpoints = endpoints };
}
