using Millrace.Drills.Faults;
using Millrace.Drills.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Drills;

/// <summary>Drills for faults on queue nodes.</summary>
internal static class QueueDrills
{
    private const string Lane = "interactive";
    private const double DownSeconds = 15;

    /// <summary>
    /// Limits for drills in which the whole queue is down. Requests may fail, but no work may be lost and processing
    /// must resume.
    /// </summary>
    public static readonly DrillLimits OutageLimits = new()
    {
        GapMax = TimeSpan.FromSeconds(60),
        RecoveryMax = TimeSpan.FromSeconds(30),
        FailureRateMax = null,
    };

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("leader-kill", "When the queue leader is killed, no acknowledged work is lost and no request fails.",
            async (context, token) => await context.InjectAsync(await KillLeaderAsync(context), DownSeconds, token)),
        new("follower-kill", "When a queue follower is down for 30 s, no request fails.", KillFollowerAsync)
        {
            Limits = new() { GapMax = TimeSpan.FromSeconds(3) },
        },
        new("queue-kill", "When all queue nodes are killed and restarted, every acknowledged job is recovered.",
            async (context, token) => await context.InjectAsync(
                new KillFault(context.Region.BrokerTargets), DownSeconds, token)) { Limits = OutageLimits },
        new("quorum-loss", "When a majority of the queue nodes is killed, durable jobs are rejected rather than "
            + "falsely acknowledged, and processing resumes automatically.", KillMajorityAsync)
        {
            Limits = OutageLimits,
        },
        new("leader-pause", "When the queue leader is paused and resumed, no split brain occurs and no request fails.",
            async (context, token) => await context.InjectAsync(await PauseLeaderAsync(context), DownSeconds, token))
        {
            Limits = new() { GapMax = TimeSpan.FromSeconds(12) },
        },
        new("slow-disk", "When the queue leader's disk is slow, processing continues and no work is lost.",
            async (context, token) => await context.InjectAsync(await SlowDiskAsync(context), 25, token))
        {
            Load = new() { ConversionsPerSecond = 5, JobsPerSecond = 0.5 },
            Limits = new() { FailureRateMax = 0.01 },
        },
        new("loss-30", "With 30% packet loss on the queue leader's host, traffic is routed around that node.",
            async (context, token) => await context.InjectAsync(await LossAsync(context), 25, token))
        {
            Load = new() { ConversionsPerSecond = 5, JobsPerSecond = 0.5 },
            Limits = new() { FailureRateMax = 0.01 },
        },
        new("partition-ring", "When the queue leader and one follower cannot reach each other but both reach the third "
            + "node, processing continues and no acknowledged work is lost.", PartitionPairAsync)
        {
            Limits = new() { GapMax = TimeSpan.FromSeconds(15), FailureRateMax = 0.1 },
        },
        new("partition", "When the queue leader, an edge and a worker are partitioned from the other hosts, the "
            + "isolated edge rejects requests and clients move to other edges.", PartitionAsync)
        {
            Limits = new() { GapMax = TimeSpan.FromSeconds(15), FailureRateMax = 0.1 },
        },
    ];

    public static Task<LeaderFault> KillLeaderAsync(DrillContext context, string lane = Lane) =>
        LeaderFault.CreateAsync(
            context.Region.Region.Brokers, lane, index => new KillFault(context.Region.BrokerTargets[index]));

    public static Task<LeaderFault> PauseLeaderAsync(DrillContext context) => LeaderFault.CreateAsync(
        context.Region.Region.Brokers, Lane, place => new PauseFault(context.Region.BrokerTargets[place]));

    private static async Task<SlowDiskFault> SlowDiskAsync(DrillContext context)
    {
        var leader = await Leaders.BusiestAsync(context.Region.Region.Brokers, Lane);
        var target = context.Region.BrokerTargets.Single(broker => broker.Name == leader.Name);
        return new SlowDiskFault(target, context.Region.Disks[leader.Host.Name]);
    }

    private static async Task KillFollowerAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const double longer = 30;
        var leader = await Leaders.BusiestAsync(context.Region.Region.Brokers, Lane);
        var followers = context.Region.BrokerTargets.Where(target => target.Name != leader.Name).ToList();
        var follower = followers[context.Random.Next(followers.Count)];
        await context.InjectAsync(new KillFault(follower), longer, cancellationToken);
    }

    private static async Task KillMajorityAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var spared = context.Random.Next(DrillRegion.Brokers);
        var killed = context.Region.BrokerTargets.Where((_, place) => place != spared).ToList();
        await context.InjectAsync(new KillFault(killed), DownSeconds, cancellationToken);
    }

    private static async Task<PacketFault> LossAsync(DrillContext context)
    {
        const double share = 0.3;
        var leader = await Leaders.BusiestAsync(context.Region.Region.Brokers, Lane);
        return PacketFault.Loss(share, [leader.Host]);
    }

    private static async Task PartitionPairAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var leader = await Leaders.BusiestAsync(context.Region.Region.Brokers, Lane);
        var others = context.Region.Region.Brokers.Nodes.Where(node => node != leader).ToList();
        var follower = others[context.Random.Next(others.Count)];
        await context.InjectAsync(
            PacketFault.Partition([leader.Host], [follower.Host]), DownSeconds, cancellationToken);
        await context.WaitAsync(DownSeconds, cancellationToken);
    }

    private static async Task PartitionAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var leader = await Leaders.BusiestAsync(context.Region.Region.Brokers, Lane);
        var cut = new[] { leader.Host.Name, "edge-1", "worker-1" }.Select(context.Region.Network.GetHost).ToList();
        var others = context.Region.Network.Hosts.Except(cut).ToList();
        await context.InjectAsync(PacketFault.Partition(cut, others), DownSeconds, cancellationToken);
        await context.WaitAsync(DownSeconds, cancellationToken);
        leader = await Leaders.BusiestAsync(context.Region.Region.Brokers, Lane);
        var rest = context.Region.Region.Brokers.Nodes.Where(node => node != leader).Select(node => node.Host).ToList();
        await context.InjectAsync(
            PacketFault.Partition([leader.Host], rest, oneWay: true), DownSeconds, cancellationToken);
    }
}
