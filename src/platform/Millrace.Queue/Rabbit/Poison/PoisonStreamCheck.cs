using Microsoft.Extensions.Logging.Abstractions;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// Distinguishes a damaged poison ledger stream from a partition or a slow broker, which cause the same errors. The
/// stream is damaged only if it fails on every node while a new stream works on every node.
/// </summary>
internal sealed class PoisonStreamCheck(RabbitTopology topology, RabbitQueueOptions options, TimeProvider time)
{
    // The comparison is repeated, so that a short outage between two reads of the probe is not mistaken for damage.
    private const int Rounds = 2;

    // The replicas of a new stream start shortly after the declaration has returned.
    private const int StartupAttemptsMax = 10;
    private static readonly TimeSpan StartupRetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>Runs the check. The caller must hold the repair lock, because all processes share one probe.</summary>
    /// <returns>Null if the stream is damaged, and otherwise the reason for keeping it.</returns>
    public async Task<string?> FindReasonToKeepAsync(
        IChannel channel, IReadOnlyList<NodeSession> nodes, CancellationToken cancellationToken)
    {
        // An interrupted check may have left its probe behind.
        await channel.QueueDeleteAsync(topology.PoisonProbe.Name, cancellationToken: cancellationToken);
        await topology.PoisonProbe.DeclareAsync(channel, cancellationToken);
        var reason = await CompareAsync(nodes, cancellationToken);
        await channel.QueueDeleteAsync(topology.PoisonProbe.Name, cancellationToken: cancellationToken);
        return reason;
    }

    private async Task<string?> CompareAsync(IReadOnlyList<NodeSession> nodes, CancellationToken cancellationToken)
    {
        var reason = await ProbeAsync(nodes, cancellationToken);
        for (var attempt = 1; reason is not null && attempt < StartupAttemptsMax; attempt++)
        {
            await Task.Delay(StartupRetryDelay, time, cancellationToken);
            reason = await ProbeAsync(nodes, cancellationToken);
        }
        for (var round = 0; reason is null && round < Rounds; round++)
        {
            var failures = await ReadOnAllNodesAsync(topology.PoisonStream, nodes, cancellationToken);
            reason = failures.Contains(null)
                ? "the stream is readable on at least one node"
                : await ProbeAsync(nodes, cancellationToken);
        }
        return reason;
    }

    private async Task<string?> ProbeAsync(IReadOnlyList<NodeSession> nodes, CancellationToken cancellationToken)
    {
        var failures = await ReadOnAllNodesAsync(topology.PoisonProbe.Name, nodes, cancellationToken);
        return Array.Find(failures, failure => failure is not null) is { } first
            ? $"a new stream also fails on node {first}"
            : null;
    }

    private Task<string?[]> ReadOnAllNodesAsync(
        string stream, IReadOnlyList<NodeSession> nodes, CancellationToken cancellationToken) =>
        Task.WhenAll(nodes.Select(node => ReadAsync(stream, node, cancellationToken)));

    // Returns the failure, or null if the whole stream was read. A failure to connect or a missing stream throws,
    // because neither is evidence of damage.
    private async Task<string?> ReadAsync(string stream, NodeSession node, CancellationToken cancellationToken)
    {
        var connection = await node.Address.ConnectAsync("millrace stream check", cancellationToken);
        try
        {
            var log = await PoisonChannel.OpenAsync(
                connection, stream, options.CallTimeout, time, NullLogger.Instance, cancellationToken);
            return await CatchUpAsync(log, cancellationToken) is { } failure ? $"{node.Name}: {failure}" : null;
        }
        finally
        {
            await NodeSession.CloseAsync(connection, time);
        }
    }

    private static async Task<string?> CatchUpAsync(PoisonChannel log, CancellationToken cancellationToken)
    {
        try
        {
            await log.CatchUpAsync(static _ => { }, cancellationToken);
            return null;
        }
        catch (Exception exception) when (
            BrokerNode.IsExpected(exception) && !IsMissing(exception) && !cancellationToken.IsCancellationRequested)
        {
            return NodeAddress.DescribeFailure(exception);
        }
    }

    private static bool IsMissing(Exception exception) =>
        exception is OperationInterruptedException interrupted && QueueDeclaration.IsMissing(interrupted);
}
