using System.Collections.Concurrent;

namespace Millrace.Core.Identity;

/// <summary>
/// Maps host names to tenants. Supports concurrent readers and a single writer. If two tenants list the same host, the
/// tenant with the higher revision owns the host, regardless of update order.
/// </summary>
internal sealed class HostNameIndex
{
    private readonly ConcurrentDictionary<string, TenantRow> _owners = new(StringComparer.Ordinal);

    /// <summary>Returns the tenant that owns a host name, or null if the host is not assigned.</summary>
    public TenantRow? Find(string host) => _owners.GetValueOrDefault(host);

    /// <summary>Updates the index after a tenant changes. Calls must not overlap.</summary>
    /// <param name="row">The tenant's current row.</param>
    /// <param name="before">The tenant's previous state, or null if the tenant is new.</param>
    public void Update(TenantRow row, TenantContent? before)
    {
        var hosts = GetHosts(row.Current);
        foreach (var host in GetHosts(before))
        {
            if (!hosts.Contains(host)) _owners.TryRemove(new KeyValuePair<string, TenantRow>(host, row));
        }
        foreach (var host in hosts)
        {
            if (Find(host)?.Current is not { } owner || owner.Revision <= row.Current!.Revision) _owners[host] = row;
        }
    }

    private static IReadOnlyList<string> GetHosts(TenantContent? tenant) =>
        tenant is { IsRemoved: false, Extras: { } extras } ? extras.Hosts : [];
}
