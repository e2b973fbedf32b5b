using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// A concurrency limit and circuit breaker per tenant and host. One URL can use at most half of a host's slots, and
/// counts as one failure however often it fails. Thread-safe.
/// </summary>
internal sealed class HostGate(IOptions<SourceOptions> options, TimeProvider time)
{
    /// <summary>The number of different paths that must fail consecutively to suspend a host.</summary>
    public const int FailuresMax = 5;

    /// <summary>The maximum number of idle hosts whose failures are remembered.</summary>
    private const int IdleHostsMax = 10_000;

    private readonly SourceOptions _options = options.Value;
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Tenant, string Authority), Host> _hosts = [];

    /// <summary>Waits for a slot. Returns null if the host is suspended.</summary>
    public async Task<HostPermit?> EnterAsync(string tenant, Uri url, CancellationToken cancellationToken)
    {
        var host = AddUser((tenant, url.GetLeftPart(UriPartial.Authority)));
        HostPermit? permit = null;
        try
        {
            var slot = await host.Slots.EnterAsync(url.PathAndQuery, 1, cancellationToken);
            if (TryBegin(host)) permit = new HostPermit(this, host, slot, url.AbsolutePath);
            else slot.Dispose();
            return permit;
        }
        finally
        {
            if (permit is null) RemoveUser(host);
        }
    }

    internal void End(Host host, string path, bool? isHealthy)
    {
        lock (_lock)
        {
            host.IsProbing = false;
            if (isHealthy == true) host.FailedPaths.Clear();
            if (isHealthy == false)
            {
                if (host.FailedPaths.Count < FailuresMax)
                    host.FailedPaths.Add(StringComparer.Ordinal.GetHashCode(path));
                host.FailedAt = time.GetTimestamp();
            }
        }
        RemoveUser(host);
    }

    // After a suspension, a single fetch tests whether the host has recovered.
    private bool TryBegin(Host host)
    {
        lock (_lock)
        {
            if (host.FailedPaths.Count < FailuresMax) return true;
            if (host.IsProbing || time.GetElapsedTime(host.FailedAt) < _options.Rest) return false;
            return host.IsProbing = true;
        }
    }

    private Host AddUser((string Tenant, string Authority) key)
    {
        lock (_lock)
        {
            if (!_hosts.TryGetValue(key, out var host))
                _hosts[key] = host = new Host(key, new FairLimiter(_options.PerHostMax));
            host.Users++;
            return host;
        }
    }

    private void RemoveUser(Host host)
    {
        lock (_lock)
        {
            if (--host.Users > 0) return;
            if (host.FailedPaths.Count == 0 || _hosts.Count > IdleHostsMax) _hosts.Remove(host.Key);
        }
    }

    /// <summary>The state of one host for one tenant.</summary>
    internal sealed class Host((string Tenant, string Authority) key, FairLimiter slots)
    {
        public (string Tenant, string Authority) Key => key;

        public FairLimiter Slots => slots;

        public int Users { get; set; }

        /// <summary>Hash codes of the paths that have failed since the last healthy response.</summary>
        public HashSet<int> FailedPaths { get; } = [];

        public long FailedAt { get; set; }

        public bool IsProbing { get; set; }
    }
}

/// <summary>A fetch's slot at a host. Disposing the permit records the outcome and releases the slot.</summary>
internal sealed class HostPermit(HostGate gate, HostGate.Host host, FairPermit slot, string path) : IDisposable
{
    /// <summary>Whether the host was available, or null if the fetch did not show that.</summary>
    public bool? IsHealthy { get; set; }

    public void Dispose()
    {
        gate.End(host, path, IsHealthy);
        slot.Dispose();
    }
}
