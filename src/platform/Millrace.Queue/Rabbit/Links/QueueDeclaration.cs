using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>A durable queue that must exist with exactly the given arguments.</summary>
/// <param name="Arguments">All optional queue arguments (x-arguments).</param>
internal sealed record QueueDeclaration(string Name, IReadOnlyDictionary<string, object?> Arguments)
{
    private const int PreconditionFailed = 406;

    /// <summary>
    /// Returns whether the broker reported that a queue does not exist. The reply text is checked because a queue
    /// without a leader produces the same reply code.
    /// </summary>
    public static bool IsMissing(OperationInterruptedException exception) =>
        exception.ShutdownReason is { ReplyCode: Constants.NotFound } reason
        && reason.ReplyText.Contains("no queue '", StringComparison.Ordinal);

    /// <summary>Declares the queue, which creates it or verifies that the existing queue is equivalent.</summary>
    /// <exception cref="QueueMismatchException">
    /// The queue exists with different properties. The broker closes the channel.
    /// </exception>
    public async Task DeclareAsync(IChannel channel, CancellationToken cancellationToken)
    {
        try
        {
            await channel.QueueDeclareAsync(
                Name, durable: true, exclusive: false, autoDelete: false, Arguments.ToDictionary(),
                cancellationToken: cancellationToken);
        }
        catch (OperationInterruptedException exception)
            when (exception.ShutdownReason is { ReplyCode: PreconditionFailed } reason)
        {
            throw new QueueMismatchException(Name, reason.ReplyText);
        }
    }
}

/// <summary>Thrown when a queue already exists with a different type or different arguments.</summary>
internal sealed class QueueMismatchException(string queue, string found) : Exception(
    $"the queue '{queue}' already exists with a different type or arguments ({found}). Use the same queue settings "
    + $"on all edges and workers, drain and delete the queue (rabbitmqctl delete_queue {queue}), or set a different "
    + "QueuePrefix or VirtualHost");
