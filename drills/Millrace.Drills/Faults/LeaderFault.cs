using Millrace.Engines;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Faults;

/// <summary>
/// A fault on the node that leads a lane's queues. It took effect if another node becomes the leader.
/// </summary>
internal sealed class LeaderFault(IFault fault, RabbitCluster brokers, RabbitNode leader, string lane) : IFault
{
    public string Name => $"leader: {fault.Name}";

    /// <summary>Finds the lane's leader and creates a fault for that node.</summary>
    /// <param name="make">Creates the fault for the node with the given index.</param>
    public static async Task<LeaderFault> CreateAsync(RabbitCluster brokers, string lane, Func<int, IFault> make)
    {
        var leader = await Leaders.BusiestAsync(brokers, lane);
        var place = brokers.Nodes.Index().Single(node => node.Item == leader).Index;
        return new LeaderFault(make(place), brokers, leader, lane);
    }

    public Task InjectAsync(CancellationToken cancellationToken) => fault.InjectAsync(cancellationToken);

    public async Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        if (await fault.GetEvidenceAsync(cancellationToken) is not { } trace) return null;
        var asked = brokers.Nodes.First(node => node != leader);
        var now = await Leaders.BusiestAsync(brokers, asked, lane);
        return now == leader ? null : $"{trace}; {now.Name} is now the leader of {lane}";
    }

    public Task HealAsync(CancellationToken cancellationToken) => fault.HealAsync(cancellationToken);
}
