using Microsoft.Extensions.Options;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Keeps a slow or dead host from holding what others need: so many fetches of a tenant go to one host at once, further
/// ones wait, and one that has failed several times in a row is left alone for a while. Each tenant has a view of its
/// own: nobody can close a host for others by URLs that fail. Safe for any number of threads.
/// </summary>
internal sealed class HostGate(IOptions<SourceOptions> options, TimeProvider time)
{
    /// <summary>Failures in a row after which a host is left alone.</summary>
    public const int FailuresMax = 5;

    /// <summary>Hosts that are remembered although nobody asks them now: some 200 bytes each.</summary>
    private const int IdleHostsMax = 10_000;

    private readonly SourceOptions _options = options.Value;
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Tenant, string Host), Host> _hosts = [];

    /// <summary>Waits for a turn; null: the host is left alone for now.</summary>
    /// <param name="tenant">Who asks.</param>
    /// <param name="host">Scheme, name and port.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<HostPermit?> EnterAsync(string tenant, string host, CancellationToken cancellationToken)
    {
        var known = Find((tenant, host));
        var isIn = false;
        try
        {
            await known.Slots.WaitAsync(cancellationToken);
            isIn = TryBegin(known);
            if (!isIn) known.Slots.Release();
            return isIn ? new HostPermit(this, known) : null;
        }
        finally
        {
            if (!isIn) ReleaseHost(known);
        }
    }

    internal void End(Host host, bool? isWell)
    {
        lock (_lock)
        {
            host.IsProbed = false;
            if (isWell == true) host.Failures = 0;
            if (isWell == false && ++host.Failures >= FailuresMax) host.FailedAt = time.GetTimestamp();
        }
        host.Slots.Release();
        ReleaseHost(host);
    }

    // After its rest one fetch finds out for all whether the host is back.
    private bool TryBegin(Host host)
    {
        lock (_lock)
        {
            if (host.Failures < FailuresMax) return true;
            if (host.IsProbed || time.GetElapsedTime(host.FailedAt) < _options.Rest) return false;
            return host.IsProbed = true;
        }
    }

    private Host Find((string Tenant, string Host) name)
    {
        lock (_lock)
        {
            if (!_hosts.TryGetValue(name, out var host))
                _hosts[name] = host = new Host(name, new SemaphoreSlim(_options.PerHostMax));
            host.Users++;
            return host;
        }
    }

    private void ReleaseHost(Host host)
    {
        lock (_lock)
        {
            if (--host.Users > 0) return;
            if (host.Failures == 0 || _hosts.Count > IdleHostsMax) _hosts.Remove(host.Name);
        }
    }

    /// <summary>One host as one tenant sees it.</summary>
    internal sealed class Host((string Tenant, string Host) name, SemaphoreSlim places)
    {
        public (string Tenant, string Host) Name => name;

        public SemaphoreSlim Slots => places;

        public int Users { get; set; }

        public int Failures { get; set; }

        public long FailedAt { get; set; }

        public bool IsProbed { get; set; }
    }
}

/// <summary>A fetch's turn at a host, until it is disposed.</summary>
internal sealed class HostPermit(HostGate gate, HostGate.Host host) : IDisposable
{
    /// <summary>Whether the host did what hosts should; null: nothing was learnt of it.</summary>
    public bool? IsHealthy { get; set; }

    /// <summary>
    /// Whether the host has answered and waits for room here: what time that takes is no fault of its.
    /// </summary>
    public bool IsWaitingForCapacity { get; set; }

    public void Dispose() => gate.End(host, IsHealthy);
}
