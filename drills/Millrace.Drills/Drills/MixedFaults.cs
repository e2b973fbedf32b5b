using Millrace.Drills.Faults;
using Millrace.Drills.Running;
using Millrace.Engines;

namespace Millrace.Drills.Drills;

/// <summary>
/// The faults that the mix drill selects from. Each leaves enough of the component running for the availability
/// guarantee to apply.
/// </summary>
internal static class MixedFaults
{
    private const double Loss = 0.3;
    private const double LossEverywhere = 0.1;
    private const double TimeFraction = 0.1;
    private const int WorkerKilobits = 500;
    private const int EdgeKilobits = 1000;

    public static IReadOnlyList<MixedFault> All { get; } =
    [
        new(MixedPart.Broker, 20, (context, random) => new KillFault(Broker(context, random))),
        new(MixedPart.Broker, 15, (context, random) => new PauseFault(Broker(context, random))),
        new(MixedPart.Broker, 20, (context, random) => PacketFault.Loss(Loss, [Broker(context, random).Host])),
        new(MixedPart.Broker, 15, PartitionBroker),
        new(MixedPart.Broker, 15, (context, random) => CutPower(context, Broker(context, random))),
        new(MixedPart.Broker, 20, (context, random) => HangDisk(context, Broker(context, random))),
        new(MixedPart.Broker, 20, (context, random) => SlowDisk(context, Broker(context, random))),
        new(MixedPart.Worker, 10, (context, random) => new KillFault(Worker(context, random))),
        new(MixedPart.Worker, 15, (context, random) => new PauseFault(Worker(context, random))),
        new(MixedPart.Worker, 20, (context, random) => new CpuCapFault(Worker(context, random), TimeFraction)),
        new(MixedPart.Worker, 20, (context, random) => PacketFault.Loss(Loss, [Worker(context, random).Host])),
        new(MixedPart.Worker, 15, (context, random) => new SlowLinkFault(Worker(context, random).Host, WorkerKilobits)),
        new(MixedPart.Worker, 3, (context, random) => Restart(context, Worker(context, random))),
        new(MixedPart.Edge, 10, (context, random) => new KillFault(Edge(context, random))),
        new(MixedPart.Edge, 15, (context, random) => new PauseFault(Edge(context, random))),
        new(MixedPart.Edge, 20, (context, random) => PacketFault.Loss(Loss, [Edge(context, random).Host])),
        new(MixedPart.Edge, 15, (context, random) => new SlowLinkFault(Edge(context, random).Host, EdgeKilobits)),
        new(MixedPart.Edge, 20, (context, random) => HangDisk(context, Edge(context, random))),
        new(MixedPart.Edge, 20, (context, random) => SlowDisk(context, Edge(context, random))),
        new(MixedPart.Edge, 15, (context, random) => FillDisk(context, Edge(context, random))),
        new(MixedPart.Edge, 3, (context, random) => Restart(context, Edge(context, random))),
        new(MixedPart.Network, 20, (context, _) => PacketFault.Loss(LossEverywhere, context.Region.Network.Hosts)),
        new(MixedPart.Ledger, 15, (context, _) => new KillFault(context.Region.Ledger)),
        new(MixedPart.Ledger, 15, (context, _) => new PauseFault(context.Region.Ledger)),
        new(MixedPart.Management, 15, (context, _) => new ManagementFault(context.Region.Region.Management!)),
    ];

    private static Target Broker(DrillContext context, Random random) =>
        context.Region.BrokerTargets[random.Next(DrillRegion.Brokers)];

    private static Target Worker(DrillContext context, Random random) =>
        Role(context, "worker", random, DrillRegion.Workers);

    private static Target Edge(DrillContext context, Random random) => Role(context, "edge", random, DrillRegion.Edges);

    private static Target Role(DrillContext context, string kind, Random random, int count) =>
        context.Region.Role($"{kind}-{random.Next(count) + 1}");

    // Partitions a broker from the other brokers only. Clients can still reach it.
    private static PacketFault PartitionBroker(DrillContext context, Random random)
    {
        var one = Broker(context, random).Host;
        List<EngineHost> others =
            [.. context.Region.BrokerTargets.Select(target => target.Host).Where(host => host != one)];
        return PacketFault.Partition([one], others, oneWay: random.Next(2) == 0);
    }

    private static PowerCutFault CutPower(DrillContext context, Target target) =>
        new((target, context.Region.Disks[target.Host.Name]));

    private static HungDiskFault HangDisk(DrillContext context, Target target) =>
        new(target, context.Region.Disks[target.Host.Name]);

    private static FullDiskFault FillDisk(DrillContext context, Target target) =>
        new(target, context.Region.Disks[target.Host.Name]);

    private static SlowDiskFault SlowDisk(DrillContext context, Target target) =>
        new(target, context.Region.Disks[target.Host.Name]);

    private static RestartFault Restart(DrillContext context, Target target) =>
        new(target.Name, () => context.Region.RestartAsync(target.Name));
}

/// <summary>
/// The component that a fault affects. Concurrent faults affect different components, so most instances of each
/// component keep running.
/// </summary>
internal enum MixedPart
{
    /// <summary>One queue node.</summary>
    Broker,

    /// <summary>One worker.</summary>
    Worker,

    /// <summary>One edge.</summary>
    Edge,

    /// <summary>The network of all hosts.</summary>
    Network,

    /// <summary>The usage ledger.</summary>
    Ledger,

    /// <summary>Management and its database.</summary>
    Management,
}

/// <summary>A kind of fault that the mix drill can inject.</summary>
/// <param name="SecondsMax">Maximum duration of the fault.</param>
/// <param name="Create">Creates the fault for a randomly selected target.</param>
internal sealed record MixedFault(MixedPart Part, double SecondsMax, Func<DrillContext, Random, IFault> Create);
