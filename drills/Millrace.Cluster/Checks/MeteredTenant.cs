using Millrace.Region.Bills;

namespace Millrace.Cluster.Checks;

/// <summary>A tenant with a client-side count of the results that it received.</summary>
internal sealed record MeteredTenant(string Id, string Key)
{
    public ClientUsageCount Count { get; } = new();
}
