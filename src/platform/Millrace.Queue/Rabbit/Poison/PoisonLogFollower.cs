using Microsoft.Extensions.Logging;
using Millrace.Core.Retries;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// Synchronizes the local replica with the poison ledger stream through any available node. It uses a dedicated
/// connection, because RabbitMQ closes any connection that accesses a corrupted stream, and ticket traffic must not be
/// affected. If the stream stays unreadable, the follower has it checked for damage.
/// </summary>
internal sealed partial class PoisonLogFollower(
    RabbitBroker broker, PoisonReplica replica, RabbitQueueOptions options, TimeProvider time, ILogger logger)
{
    private const string NotRead = "the poison ledger has not been read yet";

    // All processes restore a replaced stream concurrently. After each batch, a process skips the events that the
    // others have published in the meantime.
    private const int BatchMax = 100;

    private readonly PoisonRepairSchedule _schedule = new(options.PoisonRepairAfter, time);
    private readonly PoisonStreamRepair _repair = new(broker, options, time, logger);
    private readonly Backoff _backoff = new(TimeSpan.FromMilliseconds(100), options.ReconnectMax);
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _behind = NotRead;

    /// <summary>
    /// The reason why the replica may be out of date, or null if it has caught up and is still connected.
    /// </summary>
    public string? LagReason => _behind;

    /// <summary>Completes when the stream has been read to its end for the first time.</summary>
    public Task WaitForInitialSyncAsync() => _settled.Task;

    /// <summary>Follows the stream until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var turn = 0; !cancellationToken.IsCancellationRequested; turn++)
        {
            try
            {
                await FollowAsync(await broker.GetConsumerNodeAsync(turn, cancellationToken), cancellationToken);
            }
            catch (Exception exception) when (BrokerNode.IsExpected(exception))
            {
                if (!cancellationToken.IsCancellationRequested) RecordFailure(NodeAddress.DescribeFailure(exception));
            }
            await RepairIfDueAsync(cancellationToken);
            await Task.Delay(_backoff.Next(), time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await _repair.LockReleased;
    }

    private async Task RepairIfDueAsync(CancellationToken cancellationToken)
    {
        var nodes = broker.HealthyCluster;
        if (cancellationToken.IsCancellationRequested || !_schedule.RecordFailure(nodes)) return;
        if (await _repair.TryDeleteAsync(nodes, cancellationToken)) _backoff.Reset();
        _schedule.Reset();
    }

    private async Task FollowAsync(NodeSession node, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(node.Ended, cancellationToken);
        var connection = await node.Address.ConnectAsync("millrace poison", ended.Token);
        string? alarm = null;
        BrokerAlarm.Watch(connection, resource =>
        {
            alarm = resource;
            broker.SetLedgerAlarm(resource);
        });
        try
        {
            var log = await PoisonChannel.OpenAsync(
                connection, broker.Topology.PoisonStream, options.CallTimeout, time, logger, ended.Token);
            await log.CatchUpAsync(replica.BeginReading(), ended.Token);
            broker.SetLedgerAlarm(alarm);
            RecordCaughtUp();
            while (true)
            {
                var (events, more) = replica.GetPending();
                await log.StoreAsync([.. events.Take(BatchMax)], ended.Token);
                if (events.Count <= BatchMax) await log.WaitWhileReadingAsync(more, ended.Token);
            }
        }
        catch (OperationInterruptedException exception) when (QueueDeclaration.IsMissing(exception))
        {
            await broker.RedeclareAsync(broker.Topology.PoisonStream, node, ended.Token);
            throw;
        }
        finally
        {
            await NodeSession.CloseAsync(connection, time);
            // A blocked connection times out. Its alarm stays in effect until a later connection is not blocked.
            broker.SetLedgerAlarm(alarm);
        }
    }

    private void RecordCaughtUp()
    {
        if (replica.MarkCaughtUp(time.GetUtcNow()) is > 0 and var lost)
        {
            broker.Metrics.RecordPoisonRestored(lost);
            LogRestoring(lost);
        }
        _behind = null;
        _settled.TrySetResult();
        _backoff.Reset();
        _schedule.Reset();
    }

    private void RecordFailure(string reason)
    {
        if (_behind is null or NotRead) LogBehind(reason);
        _behind = $"the poison ledger stream cannot be read: {reason}";
    }

    [LoggerMessage(4120, LogLevel.Warning,
        "The poison ledger stream cannot be read: {Reason}. Until it recovers, this process counts crashes locally. "
        + "If the problem persists while RabbitMQ is up, see MillracePoisonLedgerBehind in the runbook")]
    private partial void LogBehind(string reason);

    [LoggerMessage(4124, LogLevel.Information,
        "The poison ledger stream has lost {Count} events that this process knows; republishing them")]
    private partial void LogRestoring(int count);
}
