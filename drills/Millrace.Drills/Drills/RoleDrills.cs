using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Running;

namespace Millrace.Drills.Drills;

/// <summary>Drills for faults on edges, workers, the object store and the network.</summary>
internal static class RoleDrills
{
    private const double DownSeconds = 10;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("worker-kill", "When busy workers are killed, other workers finish their jobs, each with one outcome.",
            KillWorkersAsync),
        new("worker-pause", "When a paused worker resumes after other workers have finished its jobs, each job still "
            + "has one outcome.",
            PauseWorkerAsync),
        new("ack-lost", "When a worker stores its results but is killed before its acknowledgements reach the queue, "
            + "each job has one outcome and is billed exactly once.", LoseAckAsync)
        {
            IsBilled = true,
            Limits = new() { FailureRateMax = 0.05 },
        },
        new("worker-slow", "When a worker can run for only 10% of the time, it automatically takes less work.",
            async (context, token) => await context.InjectAsync(
                new CpuCapFault(context.Region.Role(Any(context, "worker", DrillRegion.Workers)), 0.1), 20, token)),
        new("worker-memory", "When a worker's host runs out of memory, other workers take over the work of the killed "
            + "processes. Some of the requests in flight on that worker may be rejected.",
            async (context, token) => await context.InjectAsync(
                new MemoryCapFault(context.Region.Role(Any(context, "worker", DrillRegion.Workers))), 20, token))
        {
            Limits = new() { FailureRateMax = 0.01 },
        },
        new("edge-kill", "When an edge is killed with requests in flight, clients move to another edge and no durable "
            + "job is lost.",
            async (context, token) => await context.InjectAsync(
                new KillFault(context.Region.Role(Any(context, "edge", DrillRegion.Edges))), DownSeconds, token))
        {
            Limits = new() { FailureRateMax = 0.02 },
        },
        new("loss-10", "With 10% packet loss on every host, responses are slower but correct.",
            async (context, token) => await context.InjectAsync(
                PacketFault.Loss(0.1, context.Region.Network.Hosts), 30, token))
        {
            Load = new() { ConversionsPerSecond = 5, JobsPerSecond = 0.5 },
            Limits = new() { FailureRateMax = 0.01 },
        },
        new("slow-link", "When a worker is limited to 50 kbit/s or an edge to 1 Mbit/s, no work is lost.",
            SlowLinksAsync) { Limits = new() { FailureRateMax = 0.02 } },
        new("store-down", "When one object store node is killed and another hangs, jobs wait and none is lost.",
            StoreDownAsync)
        {
            Load = new() { JobsPerSecond = 0.5 },
            WantsStoreNodes = true,
        },
        new("rolling-restart", "During a rolling restart of all workers, edges and queue nodes, no request fails.",
            RollAsync),
        new("rolling-balancer", "During a rolling restart of the edges behind HAProxy, no request fails.",
            RollBehindBalancerAsync)
        {
            HasBalancer = true,
            Load = new() { ConversionsPerSecond = 12 },
            Checks = (_, facts) => [CheckJobs(facts)],
        },
    ];

    private static string Any(DrillContext context, string kind, int count) =>
        $"{kind}-{context.Random.Next(count) + 1}";

    private static async Task KillWorkersAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const int kills = 3;
        for (var i = 0; i < kills; i++)
        {
            var worker = context.Region.Role(Any(context, "worker", DrillRegion.Workers));
            await context.InjectAsync(new KillFault(worker), 5, cancellationToken);
        }
    }

    // By the time of the kill, the worker has finished its jobs but the queue has not received the acknowledgements.
    private static async Task LoseAckAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const double deafSeconds = 8;
        const double untilDone = 6;
        var name = await SendJobBurstAsync(context, cancellationToken);
        var brokers = context.Region.Region.Brokers.Nodes.Select(node => node.Host).ToList();
        var deaf = context.InjectAsync(
            PacketFault.Partition([context.Region.Network.GetHost(name)], brokers, oneWay: true), deafSeconds,
            cancellationToken);
        try
        {
            await context.WaitAsync(untilDone, cancellationToken);
            await context.InjectAsync(new KillFault(context.Region.Role(name)), 5, cancellationToken);
        }
        finally
        {
            await deaf;
        }
    }

    private static async Task PauseWorkerAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var worker = context.Region.Role(await SendJobBurstAsync(context, cancellationToken));
        await context.InjectAsync(new PauseFault(worker), 15, cancellationToken);
    }

    // Sends a burst of jobs and returns the name of a worker, which then has jobs in progress.
    private static async Task<string> SendJobBurstAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const double rush = 60;
        var usual = context.JobsPerSecond;
        context.JobsPerSecond = rush;
        await context.WaitAsync(2, cancellationToken);
        context.JobsPerSecond = usual;
        return Any(context, "worker", DrillRegion.Workers);
    }

    private static async Task SlowLinksAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const int workerKilobits = 50;
        const int edgeKilobits = 1000;
        var (worker, edge) = (context.Region.Network.GetHost("worker-1"), context.Region.Network.GetHost("edge-2"));
        await context.InjectAsync(new SlowLinkFault(worker, workerKilobits), 12, cancellationToken);
        await context.InjectAsync(new SlowLinkFault(edge, edgeKilobits), 12, cancellationToken);
    }

    private static async Task StoreDownAsync(DrillContext context, CancellationToken cancellationToken)
    {
        await context.InjectAsync(new KillFault(context.Region.StoreNode(1)), DownSeconds, cancellationToken);
        await context.WaitAsync(DownSeconds, cancellationToken);
        await context.InjectAsync(new PauseFault(context.Region.StoreNode(2)), DownSeconds, cancellationToken);
    }

    private static async Task RollBehindBalancerAsync(DrillContext context, CancellationToken cancellationToken)
    {
        foreach (var name in context.Region.Region.Edges.Select(edge => edge.Name))
        {
            await context.InjectAsync(
                new RestartFault(name, () => context.Region.RestartAsync(name)), 0, cancellationToken);
            // As in a real rollout, wait until this edge is ready before restarting the next.
            await context.Balancer!.WaitUntilReadyAsync(name, cancellationToken);
        }
    }

    // Every drill checks conversions. In this drill, no job request may fail either.
    private static CheckResult CheckJobs(HistoryIndex facts)
    {
        var ends = facts.GetEntries(Operation.Submit).Concat(facts.GetEntries(Operation.Result))
            .Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var failed = ends.Where(entry => !HistoryIndex.IsOk(entry))
            .Select(entry => $"{entry.F}: {entry.Status} {entry.Error}").ToList();
        return CheckResult.From(
            "jobs", ends.Count, $"{failed.Count} of {ends.Count} durable job requests failed", failed);
    }

    private static async Task RollAsync(DrillContext context, CancellationToken cancellationToken)
    {
        string[] roles = ["worker-1", "worker-2", "worker-3", "edge-1", "edge-2", "edge-3"];
        foreach (var name in roles)
        {
            await context.InjectAsync(
                new RestartFault(name, () => context.Region.RestartAsync(name)), 1, cancellationToken);
        }
        foreach (var broker in context.Region.Region.Brokers.Nodes)
        {
            await context.InjectAsync(
                new RestartFault(broker.Name, () => context.Region.RestartAsync(broker.Name)), 1, cancellationToken);
        }
    }
}
