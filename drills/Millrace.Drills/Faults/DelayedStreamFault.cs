using System.Net;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Faults;

/// <summary>
/// Delays the poison stream for edges and workers, but not their tickets. The fault redirects new broker connections to
/// a <see cref="StreamDelayProxy"/>, and then has the brokers close only the connections that read the stream.
/// </summary>
internal sealed class DelayedStreamFault(RunningRegion region, TimeSpan delay, TimeProvider time) : IFault
{
    private const string CloseStreamConnections = """
        length([rabbit_networking:close_connection(Pid, "drill")
            || Pid <- rabbit_networking:connections(), node(Pid) =:= node(),
               [{client_properties, Properties}] <- [catch rabbit_reader:info(Pid, [client_properties])],
               lists:member({<<"connection_name">>, longstr, <<"millrace poison">>}, Properties)])
        """;

    // The metrics page is cached, so it shows the lost connections only after this time.
    private static readonly TimeSpan MetricsAge = TimeSpan.FromSeconds(2);

    private readonly List<StreamDelayProxy> _proxies = [];
    private readonly List<(EngineHost At, string[] Rule)> _rules = [];

    public string Name => FormattableString.Invariant($"delay the poison stream by {delay.TotalMilliseconds} ms");

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        foreach (var node in region.Brokers.Nodes)
        {
            var broker = new IPEndPoint(IPAddress.Parse(node.Host.Address), node.Port);
            _proxies.Add(new StreamDelayProxy(IPAddress.Parse(HostNetwork.ClientAddress), broker, delay, time));
            foreach (var role in region.Edges.Concat(region.Workers))
                await RedirectAsync(role.Start.Host, broker, _proxies[^1].Address);
        }
        // A node that hung in an earlier drill can still be partitioned, and then lists only its own connections.
        foreach (var node in region.Brokers.Nodes) await node.EvaluateAsync(CloseStreamConnections);
        await Task.Delay(MetricsAge, time, cancellationToken);
        await PoisonStream.CountStuckAsync(region, time, cancellationToken);
    }

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) => Task.FromResult(
        _proxies.Sum(proxy => proxy.DelayedStrikes) is > 0 and var count ? $"{count} deliveries delayed" : null);

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        foreach (var proxy in _proxies) await proxy.DisposeAsync();
        foreach (var (at, rule) in _rules) await Shell.RunAsync(at, "iptables", ["-t", "nat", "-D", .. rule]);
    }

    // Without --syn, the rule would also redirect the packets of connections that are already established.
    private async Task RedirectAsync(EngineHost at, IPEndPoint broker, IPEndPoint proxy)
    {
        string[] rule =
        [
            "OUTPUT", "-p", "tcp", "--syn", "-d", $"{broker.Address}", "--dport", $"{broker.Port}",
            "-j", "DNAT", "--to-destination", $"{proxy}",
        ];
        await Shell.RunAsync(at, "iptables", ["-t", "nat", "-A", .. rule]);
        _rules.Add((at, rule));
    }
}
