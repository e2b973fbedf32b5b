using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Hosts;
using Millrace.Drills.Running;
using Millrace.Engines;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Drills;

/// <summary>Drills for disk faults on queue nodes and edges.</summary>
internal static class DiskDrills
{
    private const string Lane = "interactive";
    private const double DownSeconds = 15;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("power-cut", "When the queue leader loses power, no acknowledged work is lost and no request fails.",
            PowerCutAsync),
        new("power-cut-all", "When all queue nodes lose power at the same time, every acknowledged job is recovered. "
            + "A damaged poison stream is replaced automatically.", PowerCutAllAsync)
        {
            Limits = QueueDrills.OutageLimits,
        },
        new("disk-hung", "When the queue leader's disk hangs for a minute, no work is lost and the other nodes "
            + "continue to serve.",
            HangAsync) { Limits = new() { GapMax = TimeSpan.FromSeconds(15), FailureRateMax = 0.05 } },
        new("disk-failing", "When every write on the queue leader fails with an I/O error, that node stops "
            + "acknowledging and the other nodes continue to serve.", FailAsync)
        {
            Limits = new() { GapMax = TimeSpan.FromSeconds(15), FailureRateMax = 0.05 },
        },
        new("disk-full", "When the queue leader's disk is full, only stored work is acknowledged. Processing resumes "
            + "automatically when space is freed, and nothing is lost when an operator rebuilds the node.",
            FillAsync) { Limits = QueueDrills.OutageLimits },
        new("edge-disk-slow", "When an edge's disk delays writes by up to 300 ms, the edge keeps serving and all "
            + "usage is billed exactly once.", SlowEdgeAsync) { IsBilled = true },
        new("edge-disk-hung", "When an edge's disk hangs for 45 s, the edge serves for 30 s and then rejects requests. "
            + "Clients move to other edges, and all usage is billed exactly once.", HangEdgeAsync)
        {
            IsBilled = true,
            Limits = new() { FailureRateMax = 0.01 },
            Checks = static (_, facts) => [CheckSlowest(facts)],
        },
        new("edge-disk-full", "When an edge's disk is full, the edge keeps serving by using preallocated space, and "
            + "all usage is billed exactly once.", FillEdgeAsync) { IsBilled = true },
    ];

    private static async Task PowerCutAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (target, disk) = GetTargetAndDisk(context, await LeaderAsync(context));
        await context.InjectAsync(new PowerCutFault((target, disk)), DownSeconds, cancellationToken);
    }

    // RabbitMQ does not flush streams, so a power cut can corrupt the poison stream. Like every drill, this one
    // fails unless all edges and workers can read the stream at the end.
    private static async Task PowerCutAllAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var nodes = context.Region.Region.Brokers.Nodes.Select(node => GetTargetAndDisk(context, node)).ToList();
        await context.InjectAsync(new PowerCutFault(nodes), 5, cancellationToken);
    }

    private static async Task HangAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (target, disk) = GetTargetAndDisk(context, await LeaderAsync(context));
        await context.InjectAsync(new HungDiskFault(target, disk), 60, cancellationToken);
    }

    private static async Task FailAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (target, disk) = GetTargetAndDisk(context, await LeaderAsync(context));
        await context.InjectAsync(new FailingDiskFault(target, disk), DownSeconds, cancellationToken);
    }

    // RabbitMQ 3.10 stops a queue replica, sometimes permanently, when it cannot write the replica's log, but the node
    // stays in the cluster. Consumers move to other nodes automatically. The node is then rebuilt as the runbook
    // describes.
    private static async Task FillAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (target, disk) = GetTargetAndDisk(context, await LeaderAsync(context));
        await context.InjectAsync(new FullDiskFault(target, disk), 25, cancellationToken);
        await context.WaitAsync(20, cancellationToken);
        await context.InjectAsync(
            new RestartFault(target.Name, () => RebuildAsync(context, target)), 1, cancellationToken);
    }

    private static async Task<string?> RebuildAsync(DrillContext context, Target target)
    {
        await QueueReplicas.RebuildAsync(context.Region.Region.Brokers, [target.Name], CancellationToken.None);
        return "the node was rebuilt";
    }

    private static Task SlowEdgeAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var name = AnyEdge(context);
        var fault = new SlowDiskFault(context.Region.Role(name), context.Region.Disks[name]);
        return context.InjectAsync(fault, 20, cancellationToken);
    }

    private static Task HangEdgeAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var name = AnyEdge(context);
        var fault = new HungDiskFault(context.Region.Role(name), context.Region.Disks[name]);
        return context.InjectAsync(fault, 45, cancellationToken);
    }

    private static Task FillEdgeAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var name = AnyEdge(context);
        var fault = new FullDiskFault(context.Region.Role(name), context.Region.Disks[name]);
        return context.InjectAsync(fault, 20, cancellationToken);
    }

    // One request may hang on the disk and never get a response. No other request may be delayed for long.
    private static CheckResult CheckSlowest(HistoryIndex facts)
    {
        const double mostMs = 8000;
        var worst = Phase.From(facts, Operation.Convert)[1].WorstMs;
        return CheckResult.Expect("slowest", worst <= mostMs, string.Create(
            CultureInfo.InvariantCulture, $"the slowest response took {worst:0} ms (limit {mostMs:0})"));
    }

    private static string AnyEdge(DrillContext context) =>
        FormattableString.Invariant($"edge-{context.Random.Next(DrillRegion.Edges) + 1}");

    private static Task<RabbitNode> LeaderAsync(DrillContext context) =>
        Leaders.BusiestAsync(context.Region.Region.Brokers, Lane);

    private static (Target Target, HostDisk Disk) GetTargetAndDisk(DrillContext context, RabbitNode node) => (
        context.Region.BrokerTargets.Single(target => target.Name == node.Name), context.Region.Disks[node.Host.Name]);
}
