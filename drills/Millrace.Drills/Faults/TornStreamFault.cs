using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Faults;

/// <summary>
/// Restarts all brokers with the poison stream corrupted as it can be after a power cut. Healing only waits, because
/// edges and workers replace the stream.
/// </summary>
internal sealed class TornStreamFault(RunningRegion region, TimeProvider time) : IFault
{
    private readonly int _replacedBefore = PoisonStream.CountReplacements(region);

    public string Name => "corrupt the poison stream";

    /// <summary>The number of times the stream has been replaced since this fault was created.</summary>
    public int Replacements => PoisonStream.CountReplacements(region) - _replacedBefore;

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        var nodes = region.Brokers.Nodes;
        await Task.WhenAll(nodes.Select(node => node.KillAsync()));
        foreach (var node in nodes) node.TearStreams();
        await Task.WhenAll(nodes.Select(node => node.StartAsync(cancellationToken)));
    }

    public async Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        var behind = await PoisonStream.CountBehindAsync(region, cancellationToken);
        if (behind > 0) return $"{behind} processes cannot read the stream";
        return Replacements > 0 ? "the stream was found damaged" : null;
    }

    public Task HealAsync(CancellationToken cancellationToken) =>
        PoisonStream.CountStuckAsync(region, time, cancellationToken);
}
