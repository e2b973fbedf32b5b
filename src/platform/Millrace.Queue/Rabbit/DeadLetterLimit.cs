using System.Text.RegularExpressions;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// Finds out whether dead letters are deleted when they are looked at often: RabbitMQ 4 gives every quorum queue that
/// has no limit of deliveries one of 20. No member can ask for a policy, so a letter of the doctor's own is looked at,
/// in a queue whose name begins as theirs.
/// </summary>
internal static class DeadLetterLimit
{
    private const int LooksMax = 25;

    // A letter that was put back may be there a moment later.
    private const int GlancesMax = 20;
    private static readonly TimeSpan GlanceInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The command that ends the limit; null when there is none.</summary>
    public static async Task<string?> MendAsync(
        IConnection connection, RabbitQueueOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        var dead = new RabbitTopology(options).Dead;
        var own = $"{dead}.doctor.{Guid.CreateVersion7(time.GetUtcNow()):N}";
        if (await KeepsAsync(connection, own, time, cancellationToken)) return null;
        return $"rabbitmqctl set_policy --vhost '{options.VirtualHost}' --apply-to queues {options.QueuePrefix}-dead "
            + $"'^{Regex.Escape(dead)}' '{{\"delivery-limit\": -1}}'";
    }

    private static async Task<bool> KeepsAsync(
        IConnection connection, string name, TimeProvider time, CancellationToken cancellationToken)
    {
        var confirming = new CreateChannelOptions(
            publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
        await using var channel = await connection.CreateChannelAsync(confirming, cancellationToken);
        // What an examination that was killed leaves goes by itself.
        var arguments = new Dictionary<string, object?> { ["x-queue-type"] = "quorum", ["x-expires"] = 60_000 };
        await channel.QueueDeclareAsync(
            name, durable: true, exclusive: false, autoDelete: false, arguments, cancellationToken: cancellationToken);
        await channel.BasicPublishAsync("", name, mandatory: true, "?"u8.ToArray(), cancellationToken);
        var looks = 0;
        while (looks < LooksMax && await LookAsync(channel, name, time, cancellationToken)) looks++;
        await channel.QueueDeleteAsync(name, cancellationToken: cancellationToken);
        return looks == LooksMax;
    }

    private static async Task<bool> LookAsync(
        IChannel channel, string name, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var glance = 0; glance < GlancesMax; glance++)
        {
            if (await channel.BasicGetAsync(name, autoAck: false, cancellationToken) is { } letter)
            {
                // From 4.3 on what is given back by basic.nack does not count.
                await channel.BasicRejectAsync(letter.DeliveryTag, requeue: true, cancellationToken);
                return true;
            }
            await Task.Delay(GlanceInterval, time, cancellationToken);
        }
        return false;
    }
}
