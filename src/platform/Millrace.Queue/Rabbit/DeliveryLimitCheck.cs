using System.Text.RegularExpressions;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// Detects whether repeatedly inspecting the dead-letter queue would delete messages. RabbitMQ 4 applies a default
/// delivery limit of 20 to quorum queues. AMQP clients cannot read policies, so this check repeatedly requeues a test
/// message in a temporary queue whose name starts with the name of the dead-letter queue.
/// </summary>
internal static class DeliveryLimitCheck
{
    private const int RedeliveriesMax = 25;

    // A requeued message may take a moment to become available again.
    private const int PollsMax = 20;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the command that removes the delivery limit, or null if there is no limit.</summary>
    public static async Task<string?> GetFixCommandAsync(
        IConnection connection, RabbitQueueOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        var dead = new RabbitTopology(options).DeadLetterQueue;
        var own = $"{dead}.doctor.{Guid.CreateVersion7(time.GetUtcNow()):N}";
        if (await SurvivesRedeliveryAsync(connection, own, time, cancellationToken)) return null;
        return $"rabbitmqctl set_policy --vhost '{options.VirtualHost}' --apply-to queues {options.QueuePrefix}-dead "
            + $"'^{Regex.Escape(dead)}' '{{\"delivery-limit\": -1}}'";
    }

    private static async Task<bool> SurvivesRedeliveryAsync(
        IConnection connection, string name, TimeProvider time, CancellationToken cancellationToken)
    {
        var confirming = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
        await using var channel = await connection.CreateChannelAsync(confirming, cancellationToken);
        // The queue TTL (x-expires) removes the queue if the check is interrupted.
        var arguments = new Dictionary<string, object?> { ["x-queue-type"] = "quorum", ["x-expires"] = 60_000 };
        await channel.QueueDeclareAsync(
            name, durable: true, exclusive: false, autoDelete: false, arguments, cancellationToken: cancellationToken);
        await channel.BasicPublishAsync("", name, mandatory: true, "?"u8.ToArray(), cancellationToken);
        var looks = 0;
        while (looks < RedeliveriesMax && await TryGetAndRequeueAsync(channel, name, time, cancellationToken)) looks++;
        await channel.QueueDeleteAsync(name, cancellationToken: cancellationToken);
        return looks == RedeliveriesMax;
    }

    private static async Task<bool> TryGetAndRequeueAsync(
        IChannel channel, string name, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var glance = 0; glance < PollsMax; glance++)
        {
            if (await channel.BasicGetAsync(name, autoAck: false, cancellationToken) is { } letter)
            {
                // Uses basic.reject because RabbitMQ 4.3 and later do not count basic.nack toward the delivery limit.
                await channel.BasicRejectAsync(letter.DeliveryTag, requeue: true, cancellationToken);
                return true;
            }
            await Task.Delay(PollInterval, time, cancellationToken);
        }
        return false;
    }
}
