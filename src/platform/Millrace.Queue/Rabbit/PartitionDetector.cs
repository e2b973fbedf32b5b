using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// Detects nodes that are partitioned from their cluster. Such a node still accepts connections and serves its existing
/// queues. The detector therefore declares a temporary queue on each node and checks which of those queues each node
/// can see.
/// </summary>
/// <param name="prefix">The queue name prefix.</param>
internal sealed class PartitionDetector(string prefix, TimeProvider time)
{
    // A new queue can take a moment to become visible on a healthy node.
    private const int PollsMax = 10;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // The queue TTL (x-expires) removes the temporary queues if the check is interrupted.
    private static readonly Dictionary<string, object?> TemporaryQueueArguments = new() { ["x-expires"] = 60_000 };

    /// <summary>Returns the names of the nodes that can see at most half of the temporary queues.</summary>
    /// <param name="nodes">The open connections, by node name.</param>
    /// <param name="cancellationToken">Cancels the check. The temporary queues expire within a minute.</param>
    public async Task<IReadOnlySet<string>> FindPartitionedNodesAsync(
        IReadOnlyDictionary<string, IConnection> nodes, CancellationToken cancellationToken)
    {
        var cutOff = new HashSet<string>(StringComparer.Ordinal);
        if (nodes.Count < 2) return cutOff;
        var marks = nodes.Keys.ToDictionary(
            node => node, _ => $"{prefix}.doctor.{Guid.CreateVersion7(time.GetUtcNow()):N}");
        foreach (var (node, connection) in nodes) await DeclareQueueAsync(connection, marks[node], cancellationToken);
        foreach (var (node, connection) in nodes)
        {
            var known = 0;
            foreach (var mark in marks.Values)
                known += await IsQueueVisibleAsync(connection, mark, cancellationToken) ? 1 : 0;
            if (known * 2 <= nodes.Count) cutOff.Add(node);
        }
        foreach (var (node, connection) in nodes) await DeleteAsync(connection, marks[node], cancellationToken);
        return cutOff;
    }

    private static Task<bool> DeclareQueueAsync(
        IConnection connection, string name, CancellationToken cancellationToken) =>
        TryAsync(connection, channel => channel.QueueDeclareAsync(
            name, durable: true, exclusive: false, autoDelete: false, TemporaryQueueArguments,
            cancellationToken: cancellationToken),
            cancellationToken);

    private static Task<bool> DeleteAsync(IConnection connection, string name, CancellationToken cancellationToken) =>
        TryAsync(connection, channel => channel.QueueDeleteAsync(
            name, ifUnused: false, ifEmpty: false, cancellationToken: cancellationToken), cancellationToken);

    private async Task<bool> IsQueueVisibleAsync(
        IConnection connection, string name, CancellationToken cancellationToken)
    {
        for (var look = 1; ; look++)
        {
            var isKnown = await TryAsync(
                connection, channel => channel.QueueDeclarePassiveAsync(name, cancellationToken), cancellationToken);
            if (isKnown) return true;
            if (look == PollsMax) return false;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    // Each operation uses a new channel, because a channel error closes the channel. A timeout counts as a failure.
    private static async Task<bool> TryAsync(
        IConnection connection, Func<IChannel, Task> act, CancellationToken cancellationToken)
    {
        try
        {
            await using var channel = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
            await act(channel);
            return true;
        }
        catch (Exception exception) when (exception is RabbitMQClientException or TimeoutException or IOException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }
}
