using System.Collections.Concurrent;

namespace Millrace.Core.Identity;

/// <summary>
/// Which tenant a host name was given to. Any number of threads may find while one tells. Of two tenants that name the
/// same host the one told of at the higher revision has it, in whatever order they come.
/// </summary>
internal sealed class HostNames
{
    private readonly ConcurrentDictionary<string, TenantRow> _owners = new(StringComparer.Ordinal);

    /// <summary>The tenant of a host name; null: nobody's.</summary>
    public TenantRow? Find(string host) => _owners.GetValueOrDefault(host);

    /// <summary>A tenant has changed; for one thread at a time.</summary>
    /// <param name="row">As it is now.</param>
    /// <param name="before">What it was; null: unknown.</param>
    public void Move(TenantRow row, TenantContent? before)
    {
        var hosts = HostsOf(row.Now);
        foreach (var host in HostsOf(before))
        {
            if (!hosts.Contains(host)) _owners.TryRemove(new KeyValuePair<string, TenantRow>(host, row));
        }
        foreach (var host in hosts)
        {
            if (Find(host)?.Now is not { } owner || owner.Revision <= row.Now!.Revision) _owners[host] = row;
        }
    }

    private static IReadOnlyList<string> HostsOf(TenantContent? tenant) =>
        tenant is { IsRemoved: false, Extras: { } extras } ? extras.Hosts : [];
}
