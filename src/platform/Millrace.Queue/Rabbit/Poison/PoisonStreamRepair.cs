using Microsoft.Extensions.Logging;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// Deletes the poison ledger stream if it is damaged. Every process then declares the stream again and republishes the
/// events that it knows. An exclusive queue serves as a lock, so that only one process in the region checks and deletes
/// at a time. Not thread-safe.
/// </summary>
internal sealed partial class PoisonStreamRepair(
    RabbitBroker broker, RabbitQueueOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>The time for which the lock is held after a replacement, which limits the region's rate.</summary>
    private static readonly TimeSpan Cooldown = TimeSpan.FromMinutes(5);

    private readonly PoisonStreamCheck _check = new(broker.Topology, options, time);

    /// <summary>Completes when this process no longer holds the lock.</summary>
    public Task LockReleased { get; private set; } = Task.CompletedTask;

    /// <summary>Checks the stream, and deletes it if it is damaged. Broker failures are logged.</summary>
    /// <param name="nodes">The sessions with all nodes.</param>
    /// <param name="cancellationToken">Cancels the check, and releases the lock during the cooldown.</param>
    /// <returns>Whether the stream was deleted.</returns>
    public async Task<bool> TryDeleteAsync(IReadOnlyList<NodeSession> nodes, CancellationToken cancellationToken)
    {
        try
        {
            return await LockAndDeleteAsync(nodes, cancellationToken);
        }
        catch (OperationInterruptedException exception)
            when (exception.ShutdownReason is { ReplyCode: Constants.ResourceLocked })
        {
            LogKept("another check is in progress, or the stream was replaced in the last 5 minutes");
        }
        catch (Exception exception) when (BrokerNode.IsExpected(exception))
        {
            if (!cancellationToken.IsCancellationRequested)
                LogKept($"the attempt failed: {NodeAddress.DescribeFailure(exception)}");
        }
        return false;
    }

    private async Task<bool> LockAndDeleteAsync(IReadOnlyList<NodeSession> nodes, CancellationToken cancellationToken)
    {
        var connection = await nodes[0].Address.ConnectAsync("millrace stream repair", cancellationToken);
        var isDeleted = false;
        try
        {
            // The lock and the deletion share a connection, so a process that has lost the lock cannot delete.
            var channel = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
            await channel.QueueDeclareAsync(
                broker.Topology.PoisonRepairLock, durable: false, exclusive: true, autoDelete: false,
                cancellationToken: cancellationToken);
            isDeleted = await DeleteIfDamagedAsync(channel, nodes, cancellationToken);
            return isDeleted;
        }
        finally
        {
            if (isDeleted) LockReleased = Task.WhenAll(LockReleased, HoldLockAsync(connection, cancellationToken));
            else await NodeSession.CloseAsync(connection, time);
        }
    }

    private async Task<bool> DeleteIfDamagedAsync(
        IChannel channel, IReadOnlyList<NodeSession> nodes, CancellationToken cancellationToken)
    {
        var reason = await _check.FindReasonToKeepAsync(channel, nodes, cancellationToken);
        if (!nodes.SequenceEqual(broker.HealthyCluster)) reason = "a node became unavailable during the check";
        if (reason is not null)
        {
            LogKept(reason);
            return false;
        }
        await channel.QueueDeleteAsync(broker.Topology.PoisonStream, cancellationToken: cancellationToken);
        broker.Metrics.RecordPoisonReplaced();
        LogReplaced(broker.Topology.PoisonStream);
        return true;
    }

    private async Task HoldLockAsync(IConnection connection, CancellationToken cancellationToken)
    {
        await Task.Delay(Cooldown, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await NodeSession.CloseAsync(connection, time);
    }

    [LoggerMessage(4122, LogLevel.Warning,
        "Replacing the damaged poison ledger stream {Stream}: it fails on every node, although a new stream works. "
        + "Edges and workers will republish the crash records that they know")]
    private partial void LogReplaced(string stream);

    [LoggerMessage(4123, LogLevel.Information, "Did not replace the poison ledger stream, because {Reason}")]
    private partial void LogKept(string reason);
}
