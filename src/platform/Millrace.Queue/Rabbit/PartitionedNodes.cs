using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// Finds nodes that their cluster has cut off. Such a node lets members in and goes on with the queues that it has, so
/// only this tells: it does not know a queue that is made at another node now, nor do they know of its own.
/// </summary>
/// <param name="prefix">Of queue names.</param>
/// <param name="time">Of waits between looks.</param>
internal sealed class PartitionedNodes(string prefix, TimeProvider time)
{
    // A healthy node may hear of a new queue a moment later.
    private const int LooksMax = 10;
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(200);

    // What an examination that was killed leaves goes by itself.
    private static readonly Dictionary<string, object?> Passing = new() { ["x-expires"] = 60_000 };

    /// <summary>Names of the nodes that know at most half of the others' queues.</summary>
    /// <param name="nodes">Those that let one in, by name.</param>
    /// <param name="cancellationToken">Ends it; the queues that it has made go within a minute.</param>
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

    // A refusal closes the channel; one that does not answer does not know it either.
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
