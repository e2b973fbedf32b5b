using Millrace.Region.Running;
using Millrace.Region.Watch;

namespace Millrace.Drills.Faults;

/// <summary>
/// Restarts all brokers with the poison stream corrupted as it can be after a power cut. Healing deletes the stream.
/// </summary>
internal sealed class TornStreamFault(RunningRegion region, TimeProvider time) : IFault
{
    public string Name => "corrupt the poison stream";

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        var nodes = region.Brokers.Nodes;
        await Task.WhenAll(nodes.Select(node => node.KillAsync()));
        foreach (var node in nodes) node.TearStreams();
        await Task.WhenAll(nodes.Select(node => node.StartAsync(cancellationToken)));
    }

    public async Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) =>
        await PoisonStream.CountBehindAsync(region, cancellationToken) is > 0 and var behind
            ? $"{behind} processes cannot read the stream"
            : null;

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        await PoisonStream.DeleteAsync(region);
        await PoisonStream.CountStuckAsync(region, time, cancellationToken);
    }
}
