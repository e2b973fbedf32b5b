using Microsoft.Extensions.Options;
using Millrace.Queue.Rabbit.Links;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Millrace.Queue.Rabbit;

/// <summary>Looks at each node and queue of a region once, as an operator who asks what is wrong.</summary>
/// <param name="options">Nodes and queues.</param>
public sealed class RabbitDiagnostics(IOptions<RabbitQueueOptions> options)
{
    private const string Purpose = "millrace doctor";
    private static readonly Version Oldest = new(3, 10);

    // Less is cut off now and then though it is healthy, as RabbitMQ's makers say.
    private static readonly TimeSpan HeartbeatLeast = TimeSpan.FromSeconds(5);

    private const string CutOff = "its cluster has cut it off: it does not know what is made at the other nodes. Start "
        + "it anew before another node is stopped (docs/operations.md)";

    /// <summary>
    /// Looks at every node: whether it lets a member in, what it is, and whether its cluster has cut it off.
    /// </summary>
    public async Task<IReadOnlyList<NodeFinding>> NodesAsync(CancellationToken cancellationToken)
    {
        var findings = new List<NodeFinding>();
        var open = new Dictionary<string, IConnection>(StringComparer.Ordinal);
        try
        {
            foreach (var uri in options.Value.Nodes)
                findings.Add(await EnterAsync(new NodeAddress(uri, options.Value), open, cancellationToken));
            var sight = new PartitionedNodes(options.Value.QueuePrefix, TimeProvider.System);
            var cutOff = await sight.CutOffAsync(open, cancellationToken);
            return [.. findings.Select(node => cutOff.Contains(node.Node) ? node with { Trouble = CutOff } : node)];
        }
        finally
        {
            foreach (var connection in open.Values) await connection.DisposeAsync();
        }
    }

    private static async Task<NodeFinding> EnterAsync(
        NodeAddress node, Dictionary<string, IConnection> open, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await node.ConnectAsync(Purpose, cancellationToken);
            if (!open.TryAdd(node.Name, connection)) await connection.DisposeAsync();
            var version = Told(connection, "version");
            return new(node.Name, TooOld(version), Told(connection, "product") + " " + version)
            {
                Advice = Advise(connection.Heartbeat),
            };
        }
        catch (Exception exception) when (IsNodes(exception, cancellationToken))
        {
            return new(node.Name, NodeAddress.Describe(exception), "");
        }
    }

    /// <summary>
    /// Declares every queue as members do, at the first node that lets it: one that is there with another type or other
    /// settings says so, one that is missing is made.
    /// </summary>
    /// <returns>How many are as they should be, and of each other a sentence.</returns>
    public async Task<(int Fit, IReadOnlyList<string> Misfits)> QueuesAsync(CancellationToken cancellationToken)
    {
        foreach (var uri in options.Value.Nodes)
        {
            var node = new NodeAddress(uri, options.Value);
            try
            {
                await using var connection = await node.ConnectAsync(Purpose, cancellationToken);
                return await DeclareAsync(connection, cancellationToken);
            }
            catch (Exception exception) when (IsNodes(exception, cancellationToken))
            {
                // The nodes' own finding tells of it; the next one is asked.
            }
        }
        return (0, ["No node can be asked."]);
    }

    private async Task<(int Fit, IReadOnlyList<string> Misfits)> DeclareAsync(
        IConnection connection, CancellationToken cancellationToken)
    {
        var (fit, misfits) = (0, new List<string>());
        foreach (var queue in new RabbitTopology(options.Value).Queues)
        {
            // A refusal closes the channel.
            await using var channel = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
            try
            {
                await queue.DeclareAsync(channel, cancellationToken);
                fit++;
            }
            catch (QueueDiffersException exception)
            {
                misfits.Add(exception.Message);
            }
            catch (OperationInterruptedException exception)
            {
                misfits.Add($"the queue '{queue.Name}': {exception.ShutdownReason?.ReplyText ?? exception.Message}");
            }
        }
        return (fit, misfits);
    }

    /// <summary>
    /// Looks whether dead letters stay where they are, however often somebody looks at them.
    /// </summary>
    /// <returns>What to do; null when they stay, or no node can be asked.</returns>
    public async Task<string?> DeadLettersAsync(CancellationToken cancellationToken)
    {
        foreach (var uri in options.Value.Nodes)
        {
            try
            {
                await using var connection =
                    await new NodeAddress(uri, options.Value).ConnectAsync(Purpose, cancellationToken);
                var mend = await DeadLetterLimit.MendAsync(
                    connection, options.Value, TimeProvider.System, cancellationToken);
                return mend is null ? null : $"a dead letter that is looked at 20 times is deleted: {mend}";
            }
            catch (Exception exception) when (IsNodes(exception, cancellationToken))
            {
                // The nodes' own finding tells of it; the next one is asked.
            }
        }
        return null;
    }

    private static string? TooOld(string version) =>
        Version.TryParse(version.Split('-', '+')[0], out var number) && number < Oldest
            ? $"it is RabbitMQ {version}, and {Oldest} or newer is needed"
            : null;

    // The lower of both sides' values.
    private static string? Advise(TimeSpan heartbeat) => heartbeat == TimeSpan.Zero || heartbeat >= HeartbeatLeast
        ? null
        : $"connections are given up after {heartbeat.TotalSeconds * 2:0} s of silence, which healthy ones have: set "
            + "Queue:Rabbit:Heartbeat to 00:00:05 or more, and heartbeat = 60 in rabbitmq.conf";

    private static string Told(IConnection connection, string property) =>
        connection.ServerProperties?.TryGetValue(property, out var value) == true && value is byte[] text
            ? System.Text.Encoding.UTF8.GetString(text)
            : "";

    private static bool IsNodes(Exception exception, CancellationToken cancellationToken) =>
        exception is IOException or TimeoutException or RabbitMQClientException
            or System.Security.Cryptography.CryptographicException
            or System.Security.Authentication.AuthenticationException
        || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}

/// <summary>What was seen of a node.</summary>
/// <param name="Node"><c>host:port</c>.</param>
/// <param name="Trouble">Why it cannot be used, without secrets; null when it can.</param>
/// <param name="Server">What it says it is.</param>
public sealed record NodeFinding(string Node, string? Trouble, string Server)
{
    /// <summary>What of its settings should be another, and how; null when nothing is.</summary>
    public string? Advice { get; init; }
}
