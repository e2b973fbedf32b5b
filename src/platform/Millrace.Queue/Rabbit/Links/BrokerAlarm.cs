using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// Detects memory and disk alarms. An alarm on one node blocks publishers on all nodes, and RabbitMQ reports it only to
/// connections that publish.
/// </summary>
internal static class BrokerAlarm
{
    public const string Memory = "memory";
    public const string Disk = "disk";

    /// <summary>Reports the exhausted resource when a connection is blocked, and null when it is unblocked.</summary>
    public static void Watch(IConnection connection, Action<string?> changed)
    {
        connection.ConnectionBlockedAsync += (_, blocked) => Report(GetResource(blocked.Reason));
        connection.ConnectionUnblockedAsync += (_, _) => Report(null);

        Task Report(string? resource)
        {
            changed(resource);
            return Task.CompletedTask;
        }
    }

    /// <summary>
    /// Publishes a message that no queue receives, on a connection of its own. Returns the exhausted resource, or null
    /// if the node confirms the message.
    /// </summary>
    /// <exception cref="TimeoutException">The node neither confirmed the message nor reported an alarm.</exception>
    public static async Task<string?> ProbeAsync(
        NodeAddress node, RabbitQueueOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        var connection = await node.ConnectAsync("millrace alarm check", cancellationToken);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            var alarm = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
            Watch(connection, resource => alarm.TrySetResult(resource));
            var confirmed = PublishAsync(connection, $"{options.QueuePrefix}.doctor", ended.Token);
            await await Task.WhenAny(alarm.Task, confirmed).WaitAsync(options.CallTimeout, time, cancellationToken);
            return alarm.Task.IsCompleted ? await alarm.Task : null;
        }
        finally
        {
            await ended.CancelAsync();
            await NodeSession.CloseAsync(connection, time);
        }
    }

    // The body must not be empty, because RabbitMQ blocks a connection only after the message's header.
    private static async Task PublishAsync(IConnection connection, string key, CancellationToken cancellationToken)
    {
        var confirming = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
        var channel = await connection.CreateChannelAsync(confirming, cancellationToken);
        await channel.BasicPublishAsync("", key, mandatory: false, "?"u8.ToArray(), cancellationToken);
    }

    // The reason is a text such as "low on memory".
    private static string GetResource(string reason)
    {
        var isMemory = reason.Contains(Memory, StringComparison.Ordinal);
        var isDisk = reason.Contains(Disk, StringComparison.Ordinal);
        return (isMemory, isDisk) switch
        {
            (true, true) => $"{Memory} and {Disk}",
            (true, false) => Memory,
            (false, true) => Disk,
            (false, false) => $"{Memory} or {Disk}",
        };
    }
}
