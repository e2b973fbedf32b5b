using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// Detects nodes that are partitioned from their cluster. Such a node still accepts connections and serves its existing
/// queues. The detector therefore declares a temporary queue on each node and checks which of those queues each node
/// can see.
/// </summary>
/// <param name="prefix">The queue name prefix.</param>
internal sealed class PartitionedNodes(string prefix, TimeProvider time)
{
    // A new queue can take a moment to become visible on a healthy node.
    private const int LooksMax = 10;
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(200);

    // The queue TTL (x-expires) removes the temporary queues if the check is interrupted.
    private static readonly Dictionary<string, object?> Passing = new() { ["x-expires"] = 60_000 };

    /// <summary>Returns the names of the nodes that can see at most half of the temporary queues.</summary>
    /// <param name="nodes">The open connections, by node name.</param>
    /// <param name="cancellationToken">Cancels the check. The temporary queues expire within a minute.</param>
    public async Task<IReadOnlySet<string>> CutOffAsync(
        IReadOnlyDictionary<string, IConnection> nodes, CancellationToken cancellationToken)
    {
        var cutOff = new HashSet<string>(StringComparer.Ordinal);
        if (nodes.Count < 2) return cutOff;
        var marks = nodes.Keys.ToDictionary(
            node => node, _ => $"{prefix}.doctor.{Guid.CreateVersion7(time.GetUtcNow()):N}");
        foreach (var (node, connection) in nodes) await MakeAsync(connection, marks[node], cancellationToken);
        foreach (var (node, connection) in nodes)
        {
            var known = 0;
            foreach (var mark in marks.Values)
                known += await KnowsAsync(connection, mark, cancellationToken) ? 1 : 0;
            if (known * 2 <= nodes.Count) cutOff.Add(node);
        }
        foreach (var (node, connection) in nodes) await DeleteAsync(connection, marks[node], cancellationToken);
        return cutOff;
    }

    private static Task<bool> MakeAsync(IConnection connection, string name, CancellationToken cancellationToken) =>
        TryAsync(connection, channel => channel.QueueDeclareAsync(
            name, durable: true, exclusive: false, autoDelete: false, Passing, cancellationToken: cancellationToken),
            cancellationToken);

    private static Task<bool> DeleteAsync(IConnection connection, string name, CancellationToken cancellationToken) =>
        TryAsync(connection, channel => channel.QueueDeleteAsync(
            name, ifUnused: false, ifEmpty: false, cancellationToken: cancellationToken), cancellationToken);

    private async Task<bool> KnowsAsync(IConnection connection, string name, CancellationToken cancellationToken)
    {
        for (var look = 1; ; look++)
        {
            var isKnown = await TryAsync(
                connection, channel => channel.QueueDeclarePassiveAsync(name, cancellationToken), cancellationToken);
            if (isKnown) return true;
            if (look == LooksMax) return false;
            await Task.Delay(LookInterval, time, cancellationToken);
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
