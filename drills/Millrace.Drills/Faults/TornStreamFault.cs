using Millrace.Region.Running;
using Millrace.Region.Watch;

namespace Millrace.Drills.Faults;

/// <summary>
/// All brokers restart with the poison stream as a power cut sometimes leaves it. Healed by deleting the stream.
/// </summary>
internal sealed class TornStreamFault(RunningRegion region, TimeProvider time) : IFault
{
    public string Name => "damage the poison stream";

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        var nodes = region.Brokers.Nodes;
        await Task.WhenAll(nodes.Select(node => node.KillAsync()));
        foreach (var node in nodes) node.TearStreams();
        await Task.WhenAll(nodes.Select(node => node.StartAsync(cancellationToken)));
    }

    public async Task<string?> TraceAsync(CancellationToken cancellationToken) =>
        await PoisonStream.BehindAsync(region, cancellationToken) is > 0 and var behind
            ? $"{behind} members cannot read it"
            : null;

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        await PoisonStream.DeleteAsync(region);
        await PoisonStream.StuckAsync(region, time, cancellationToken);
    }
}
