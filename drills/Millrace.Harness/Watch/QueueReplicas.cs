using System.Globalization;
using Millrace.Engines;

namespace Millrace.Harness.Watch;

/// <summary>A replica of a queue on a node.</summary>
internal sealed record QueueReplica(string Queue, string Node);

/// <summary>
/// Detects and repairs dead queue replicas. RabbitMQ 3.10 permanently stops a replica whose log could not be written,
/// although the node keeps running. Only rebuilding the node restores the replica.
/// </summary>
internal static class QueueReplicas
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Returns the replicas that are configured but offline.</summary>
    /// <param name="brokers">The cluster. All nodes must be running.</param>
    /// <param name="timeout">How long to wait for the replicas to recover automatically.</param>
    public static async Task<IReadOnlyList<QueueReplica>> FindDeadAsync(
        RabbitCluster brokers, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var list = await brokers.Nodes[0].ControlAsync(
                "list_queues", "--quiet", "--no-table-headers", "name", "type", "members", "online");
            var dead = Read(list);
            if (dead.Count == 0 || time.GetElapsedTime(start) > timeout) return dead;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>
    /// Rebuilds nodes one at a time, as the runbook describes: removes the node from its queues and the cluster, wipes
    /// its disk, rejoins it and adds a replica of every queue. Removing and adding only the dead replicas is not
    /// enough, because RabbitMQ 3.10 loses such a replica at the node's next start.
    /// </summary>
    /// <param name="brokers">The cluster. All other nodes must be running.</param>
    /// <param name="names">Names of the nodes to rebuild.</param>
    public static async Task RebuildAsync(
        RabbitCluster brokers, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        foreach (var name in names)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var node = brokers.Nodes.Single(node => node.Name == name);
            var other = brokers.Nodes.First(node => node.Name != name);
            // Stream replicas can be deleted only while the node runs. Queue replicas are best removed after it stops.
            foreach (var stream in await StreamsAsync(other)) await DeleteReplicaAsync(other, stream, name);
            await node.KillIfRunningAsync();
            await other.RunToolAsync("rabbitmq-queues", "shrink", name);
            await other.ControlAsync("forget_cluster_node", name);
            node.Wipe();
            await node.StartAsync(cancellationToken);
            await node.JoinAsync(other);
            await other.RunToolAsync("rabbitmq-queues", "grow", name, "all");
            // By name, because RabbitMQ does not list a stream whose leader was on a node that had crashed.
            await AddReplicaAsync(other, PoisonStream.Name, name, cancellationToken);
        }
    }

    private static async Task DeleteReplicaAsync(RabbitNode other, string stream, string name)
    {
        try
        {
            await other.RunToolAsync("rabbitmq-streams", "delete_replica", stream, name);
        }
        catch (InvalidOperationException exception)
            when (exception.Message.Contains("node_not_running", StringComparison.Ordinal))
        {
            // RabbitMQ can exit some time after its disk was full. The runbook skips this step for such a node.
        }
    }

    // RabbitMQ fails with 'noproc' if the stream's writer has just moved. A retry then succeeds.
    private static async Task AddReplicaAsync(
        RabbitNode other, string stream, string name, CancellationToken cancellationToken)
    {
        for (var left = 5; ; left--)
        {
            try
            {
                await other.RunToolAsync("rabbitmq-streams", "add_replica", stream, name);
                return;
            }
            catch (InvalidOperationException) when (left > 1)
            {
                await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            }
        }
    }

    private static async Task<IReadOnlyList<string>> StreamsAsync(RabbitNode node)
    {
        var list = await node.ControlAsync("list_queues", "--quiet", "--no-table-headers", "name", "type");
        return [.. list.Split('\n').Select(line => line.Split('\t')).Where(parts => parts is [_, "stream"])
            .Select(parts => parts[0])];
    }

    /// <summary>Describes the dead replicas.</summary>
    public static string Describe(IReadOnlyList<QueueReplica> dead)
    {
        var names = string.Join(", ", dead.Select(copy => $"{copy.Queue} at {copy.Node}"));
        var between = names.Length > 0 ? ": " : "";
        return string.Create(
            CultureInfo.InvariantCulture, $"{dead.Count} queue replicas are dead{between}{names}");
    }

    // Example line (tab-separated): millrace.v1.0.bulk, quorum, [r1@broker-1, r2@broker-2], [r1@broker-1].
    internal static IReadOnlyList<QueueReplica> Read(string list) =>
    [
        .. list.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t'))
            .Where(parts => parts is [_, "quorum", _, _])
            .SelectMany(
                parts => Names(parts[2]).Except(Names(parts[3])).Select(node => new QueueReplica(parts[0], node))),
    ];

    private static string[] Names(string list) => list.Trim().Trim('[', ']')
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
