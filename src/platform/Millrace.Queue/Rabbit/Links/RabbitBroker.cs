using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Membership;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// Manages this process's connections to all nodes of the RabbitMQ cluster. The queue and the poison ledger share
/// one instance.
/// </summary>
public sealed partial class RabbitBroker : IAsyncDisposable
{
    private readonly RabbitQueueOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly PeerAcceptance? _acceptance;
    private readonly Lock _acceptanceLock = new();
    private readonly BrokerNode[] _nodes;
    private readonly RabbitTopology _topology;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<string, bool> _declared = new();
    private readonly SemaphoreSlim _declaring = new(1, 1);
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;
    private volatile string? _ledgerAlarm;
    private int _started;
    private int _turn;

    /// <summary>Creates the broker client without connecting. Call <see cref="Start"/> to connect.</summary>
    /// <param name="random">Randomizes reconnect delays and the order of nodes.</param>
    public RabbitBroker(
        IOptions<RabbitQueueOptions> options, RabbitMetrics metrics, TimeProvider time, Random random,
        ILogger<RabbitBroker> logger, PeerAcceptance? acceptance = null)
    {
        _acceptance = acceptance;
        _options = options.Value;
        _time = time;
        _logger = logger;
        Metrics = metrics;
        _topology = new RabbitTopology(_options);
        _turn = random.Next();
        _nodes = [.. _options.Nodes.Select(node => new BrokerNode(
            new NodeAddress(node, _options), _options, metrics, time, random, DeclareAsync, NotifyChanged,
            RecordResponse, logger))];
        metrics.ObserveAlarm(() => IsConnected, () => Alarm);
    }

    /// <summary>A message that lists why each node is unavailable, or null if at least one node is available.</summary>
    public string? UnavailableReason => _nodes.Any(node => node.UnavailableReason is null)
        ? null
        : "No RabbitMQ node is available. " + string.Join("; ", _nodes.Select(node => node.UnavailableReason)) + ".";

    internal RabbitMetrics Metrics { get; }

    internal RabbitTopology Topology => _topology;

    /// <summary>The number of configured nodes, whether or not they are connected.</summary>
    internal int NodeCount => _nodes.Length;

    /// <summary>The sessions with all nodes, or an empty list if any node is down or blocks publishing.</summary>
    internal IReadOnlyList<NodeSession> HealthyCluster
    {
        get
        {
            var sessions = _nodes.Select(node => node.Session).OfType<NodeSession>().ToList();
            return sessions.Count(session => !session.IsBlocked) == _nodes.Length ? sessions : [];
        }
    }

    /// <summary>Whether at least one node is connected and every connected node has blocked publishing.</summary>
    internal bool IsBlocked
    {
        get
        {
            var sessions = _nodes.Select(node => node.Session).OfType<NodeSession>().ToList();
            return sessions.Count > 0 && sessions.TrueForAll(session => session.IsBlocked);
        }
    }

    /// <summary>The resource for which the cluster has raised an alarm, or null if no alarm is known.</summary>
    internal string? Alarm
    {
        get
        {
            if (!IsConnected) return null;
            return _nodes.Select(node => node.Session?.Alarm).FirstOrDefault(alarm => alarm is not null)
                ?? _ledgerAlarm;
        }
    }

    private bool IsConnected => Array.Exists(_nodes, node => node.Session is not null);

    /// <summary>
    /// Records the alarm that blocks the poison ledger's connection, or null. That connection publishes regularly, so
    /// it reveals an alarm in an idle region too.
    /// </summary>
    internal void SetLedgerAlarm(string? resource) => _ledgerAlarm = resource;

    /// <summary>Starts connecting to the nodes. Further calls have no effect.</summary>
    public void Start()
    {
        if (Interlocked.Exchange(ref _started, 1) == 0)
            _running = Task.WhenAll(_nodes.Select(node => node.RunAsync(_stop.Token)));
    }

    /// <summary>Closes all connections, which requeues all unacknowledged deliveries.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested) return;
        await _stop.CancelAsync();
        await _running;
        _declaring.Dispose();
    }

    /// <summary>Selects a node for publishing, or returns null if no node is available.</summary>
    /// <param name="home">The index of the queue's preferred node.</param>
    /// <param name="not">
    /// The node used for the previous attempt. It is selected again only if there is no alternative.
    /// </param>
    internal NodeSession? SelectPublishNode(string queue, int home, NodeSession? not)
    {
        var turn = (uint)Interlocked.Increment(ref _turn);
        var sessions = Array.ConvertAll(_nodes, node => node.Session is { IsBlocked: false } session ? session : null);
        var paces = Array.ConvertAll(_nodes, node => node.GetConfirmLatency(queue));
        // Prefer nodes without an overdue publisher confirm. The other nodes need no test messages, because the arrival
        // of the overdue confirm shows that they have recovered.
        return Choose(session => session != not, pace => pace < _options.ConfirmTimeout)
            ?? Choose(session => session != not, _ => true)
            ?? Choose(_ => true, _ => true);

        NodeSession? Choose(Predicate<NodeSession> mayTake, Predicate<TimeSpan> mayWait)
        {
            Span<NodePublishState> states = stackalloc NodePublishState[_nodes.Length];
            for (var i = 0; i < states.Length; i++)
                states[i] = new(sessions[i] is { } one && mayTake(one) && mayWait(paces[i]), paces[i]);
            var chosen = NodeSelector.Choose(states, home, turn);
            return chosen < 0 ? null : sessions[chosen];
        }
    }

    /// <summary>Returns whether any node has no overdue confirm for the queue, so that republishing may help.</summary>
    internal bool HasResponsiveNode(string queue) => Array.Exists(
        _nodes,
        node => node.Session is { IsBlocked: false } && node.GetConfirmLatency(queue) < _options.ConfirmTimeout);

    /// <summary>Waits for a connected node to consume from. Nodes that block publishing are eligible.</summary>
    /// <param name="turn">
    /// The non-negative index at which the search starts: the queue's preferred node, plus one for each failure.
    /// </param>
    internal async Task<NodeSession> GetConsumerNodeAsync(int turn, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = _changed.Task;
            for (var step = 0; step < _nodes.Length; step++)
            {
                var index = (turn + step) % _nodes.Length;
                if (_nodes[index].Session is { } session) return session;
            }
            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Waits until the state of any node changes or the timeout elapses.</summary>
    internal async Task WaitForChangeAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            await _changed.Task.WaitAsync(limit, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The caller checks the nodes again after a timeout, too.
        }
    }

    /// <summary>Redeclares a queue that was found to be missing.</summary>
    internal async Task RedeclareAsync(string queue, NodeSession session, CancellationToken cancellationToken)
    {
        if (_declared.TryRemove(queue, out _)) LogMissing(queue);
        await DeclareAsync(session, cancellationToken);
    }

    // Queues are cluster-wide, so declarations are serialized and each queue is declared through only one node.
    private async Task DeclareAsync(NodeSession session, CancellationToken cancellationToken)
    {
        await _declaring.WaitAsync(cancellationToken);
        try
        {
            var missing = _topology.Queues.Where(queue => !_declared.ContainsKey(queue.Name)).ToList();
            if (missing.Count == 0) return;
            await using var channel = await session.OpenChannelAsync(cancellationToken);
            foreach (var queue in missing)
            {
                await queue.DeclareAsync(channel, cancellationToken)
                    .WaitAsync(_options.CallTimeout, _time, cancellationToken);
                _declared[queue.Name] = true;
            }
        }
        finally
        {
            _declaring.Release();
        }
    }

    // The process can work with one node, so a rejection counts only while no node is connected.
    private void RecordResponse(bool isAccepted)
    {
        lock (_acceptanceLock)
        {
            if (isAccepted) _acceptance?.Accept();
            else if (Array.TrueForAll(_nodes, node => node.Session is null)) _acceptance?.Reject();
        }
    }

    private void NotifyChanged()
    {
        var before = Interlocked.Exchange(
            ref _changed, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        before.TrySetResult();
    }

    [LoggerMessage(4102, LogLevel.Error,
        "Queue {Queue} was deleted from the broker and its messages are lost; redeclaring it as an empty queue")]
    private partial void LogMissing(string queue);
}
