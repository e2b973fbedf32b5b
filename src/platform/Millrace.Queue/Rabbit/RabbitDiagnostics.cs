using Microsoft.Extensions.Options;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit;

/// <summary>Checks the RabbitMQ nodes and queues of a region for <c>millrace doctor</c>.</summary>
public sealed class RabbitDiagnostics(IOptions<RabbitQueueOptions> options)
{
    private const string ConnectionName = "millrace doctor";
    private static readonly Version MinimumVersion = new(3, 10);

    // According to the RabbitMQ documentation, shorter heartbeat timeouts cause false positives on healthy connections.
    private static readonly TimeSpan MinimumHeartbeat = TimeSpan.FromSeconds(5);

    private const string PartitionedMessage =
        "the node is partitioned from its cluster and cannot see queues declared on other "
        + "nodes. Restart it before you stop any other node";

    /// <summary>
    /// Checks whether each node accepts connections and messages, runs a supported version and is not partitioned.
    /// </summary>
    public async Task<IReadOnlyList<NodeCheckResult>> CheckNodesAsync(CancellationToken cancellationToken)
    {
        var findings = new List<NodeCheckResult>();
        var open = new Dictionary<string, IConnection>(StringComparer.Ordinal);
        try
        {
            foreach (var uri in options.Value.Nodes)
                findings.Add(await CheckNodeAsync(new NodeAddress(uri, options.Value), open, cancellationToken));
            var sight = new PartitionDetector(options.Value.QueuePrefix, TimeProvider.System);
            var cutOff = await sight.FindPartitionedNodesAsync(open, cancellationToken);
            return [.. findings.Select(
                node => cutOff.Contains(node.Node) ? node with { Trouble = PartitionedMessage } : node)];
        }
        finally
        {
            foreach (var connection in open.Values) await connection.DisposeAsync();
        }
    }

    private async Task<NodeCheckResult> CheckNodeAsync(
        NodeAddress node, Dictionary<string, IConnection> open, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await node.ConnectAsync(ConnectionName, cancellationToken);
            if (!open.TryAdd(node.Name, connection)) await connection.DisposeAsync();
            var version = GetServerProperty(connection, "version");
            var alarm = await BrokerAlarm.ProbeAsync(node, options.Value, TimeProvider.System, cancellationToken);
            var trouble = GetVersionError(version) ?? GetAlarmError(alarm);
            return new(node.Name, trouble, GetServerProperty(connection, "product") + " " + version)
            {
                Advice = GetHeartbeatAdvice(connection.Heartbeat),
                IsBlocked = alarm is not null,
            };
        }
        catch (Exception exception) when (IsNodeFailure(exception, cancellationToken))
        {
            return new(node.Name, NodeAddress.DescribeFailure(exception), "");
        }
    }

    /// <summary>
    /// Declares every queue through the first reachable node, as edges and workers do. Missing queues are created, and
    /// queues with a different type or different arguments are reported.
    /// </summary>
    /// <returns>The number of valid queues, and an error message for each invalid queue.</returns>
    public async Task<(int Fit, IReadOnlyList<string> Misfits)> CheckQueuesAsync(CancellationToken cancellationToken)
    {
        foreach (var uri in options.Value.Nodes)
        {
            var node = new NodeAddress(uri, options.Value);
            try
            {
                await using var connection = await node.ConnectAsync(ConnectionName, cancellationToken);
                return await DeclareAsync(connection, cancellationToken);
            }
            catch (Exception exception) when (IsNodeFailure(exception, cancellationToken))
            {
                // The node check reports this failure. Try the next node.
            }
        }
        return (0, ["No RabbitMQ node is reachable."]);
    }

    private async Task<(int Fit, IReadOnlyList<string> Misfits)> DeclareAsync(
        IConnection connection, CancellationToken cancellationToken)
    {
        var (fit, misfits) = (0, new List<string>());
        foreach (var queue in new RabbitTopology(options.Value).Queues)
        {
            // A failed declaration closes the channel, so each queue uses a new one.
            await using var channel = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
            try
            {
                await queue.DeclareAsync(channel, cancellationToken);
                fit++;
            }
            catch (QueueMismatchException exception)
            {
                misfits.Add(exception.Message);
            }
            catch (OperationInterruptedException exception)
            {
                var reason = exception.ShutdownReason?.ReplyText ?? exception.Message;
                misfits.Add($"the queue '{queue.Name}' could not be declared: {reason}");
            }
        }
        return (fit, misfits);
    }

    /// <summary>
    /// Checks that no delivery limit deletes messages from the dead-letter queue when they are inspected repeatedly.
    /// </summary>
    /// <returns>Instructions for fixing the problem, or null if there is no limit or no node is reachable.</returns>
    public async Task<string?> CheckDeadLetterQueueAsync(CancellationToken cancellationToken)
    {
        foreach (var uri in options.Value.Nodes)
        {
            try
            {
                await using var connection =
                    await new NodeAddress(uri, options.Value).ConnectAsync(ConnectionName, cancellationToken);
                var mend = await DeliveryLimitCheck.GetFixCommandAsync(
                    connection, options.Value, TimeProvider.System, cancellationToken);
                return mend is null
                    ? null
                    : $"dead-lettered messages are deleted after 20 deliveries. To remove the limit, run: {mend}";
            }
            catch (Exception exception) when (IsNodeFailure(exception, cancellationToken))
            {
                // The node check reports this failure. Try the next node.
            }
        }
        return null;
    }

    private static string? GetVersionError(string version) =>
        Version.TryParse(version.Split('-', '+')[0], out var number) && number < MinimumVersion
            ? $"the node runs RabbitMQ {version}, but version {MinimumVersion} or later is required"
            : null;

    private static string? GetAlarmError(string? resource) => resource is null
        ? null
        : $"the cluster has a {resource} alarm and accepts no messages. Run 'rabbitmq-diagnostics alarms' to find the "
            + "node that raised it";

    // The negotiated heartbeat is the lower of the client's and the server's value.
    private static string? GetHeartbeatAdvice(TimeSpan heartbeat) =>
        heartbeat == TimeSpan.Zero || heartbeat >= MinimumHeartbeat
        ? null
        : $"the heartbeat timeout is only {heartbeat.TotalSeconds:0} s, which can close healthy connections. Set "
            + "Queue:Rabbit:Heartbeat to 00:00:05 or more, and set heartbeat = 60 in rabbitmq.conf";

    private static string GetServerProperty(IConnection connection, string property) =>
        connection.ServerProperties?.TryGetValue(property, out var value) == true && value is byte[] text
            ? System.Text.Encoding.UTF8.GetString(text)
            : "";

    private static bool IsNodeFailure(Exception exception, CancellationToken cancellationToken) =>
        exception is IOException or TimeoutException or RabbitMQClientException
            or System.Security.Cryptography.CryptographicException
            or System.Security.Authentication.AuthenticationException
        || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}

/// <summary>The result of checking one node.</summary>
/// <param name="Node">The node's <c>host:port</c>.</param>
/// <param name="Trouble">The reason why the node is unusable, without secrets. Null if it is usable.</param>
/// <param name="Server">The product name and version reported by the node.</param>
public sealed record NodeCheckResult(string Node, string? Trouble, string Server)
{
    /// <summary>A recommended configuration change, or null if none is needed.</summary>
    public string? Advice { get; init; }

    /// <summary>Whether a memory or disk alarm blocks publishers.</summary>
    public bool IsBlocked { get; init; }
}
