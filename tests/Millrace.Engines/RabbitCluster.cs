namespace Millrace.Engines;

/// <summary>
/// Runs a private RabbitMQ cluster with its own ports, Erlang port mapper (epmd) and cookie, so that it does not
/// interfere with other brokers. All processes are killed when this object is disposed or the current process exits.
/// </summary>
public sealed class RabbitCluster : IAsyncDisposable
{
    private const int StartsMax = 3;

    private readonly List<ServerProcess> _nameServices;
    private readonly List<RabbitNode> _nodes;

    private RabbitCluster(RabbitPlan plan)
    {
        _nameServices =
            [.. plan.NameServices().Select(start => new ServerProcess("epmd", start, plan.NameServiceOutput))];
        _nodes = [.. plan.Nodes.Select(node => new RabbitNode(node))];
    }

    /// <summary>The nodes, ordered by name.</summary>
    public IReadOnlyList<RabbitNode> Nodes => _nodes;

    /// <summary>
    /// Starts a cluster and waits until all nodes have joined. Three nodes take 20 seconds on two cores.
    /// </summary>
    /// <param name="folder">The directory for this cluster's data, logs and cookie. Created if missing.</param>
    /// <param name="nodes">The number of nodes, from 1 to 9.</param>
    /// <param name="cancellationToken">Cancels the wait and kills the started processes.</param>
    /// <exception cref="FileNotFoundException">The package is missing. The message has the install command.</exception>
    /// <exception cref="TimeoutException">
    /// Startup took over two minutes. The message has the end of the log.
    /// </exception>
    public static Task<RabbitCluster> StartAsync(string folder, int nodes, CancellationToken cancellationToken) =>
        StartAsync(folder, EngineHost.Here(nodes), cancellationToken);

    /// <summary>Starts a cluster with one node on each of 1 to 9 hosts.</summary>
    public static async Task<RabbitCluster> StartAsync(
        string folder, IReadOnlyList<EngineHost> hosts, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(hosts.Count, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(hosts.Count, 9);
        RabbitPackage.Program("rabbitmq-server");
        var cluster = new RabbitCluster(RabbitPlan.Create(Path.GetFullPath(folder), hosts));
        try
        {
            await cluster.StartAllAsync(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>The reason why the cluster is unusable, or null if it is usable.</summary>
    public string? Broken { get; private set; }

    /// <summary>Whether a node has been killed or paused, or has exited, since the last recovery.</summary>
    public bool NeedsRecovery => _nodes.Any(node => node.NeedsRecovery);

    /// <summary>
    /// Restarts killed and paused nodes and waits until all nodes see each other, so that a failed test does not affect
    /// the next test. A node that exits or is partitioned while the cluster forms is restarted again. If recovery
    /// fails, <see cref="Broken"/> is set.
    /// </summary>
    public async Task RecoverAsync()
    {
        if (!NeedsRecovery) return;
        var anew = _nodes.Where(node => node.NeedsStart).ToList();
        try
        {
            for (var start = 1; Broken is null; start++)
            {
                foreach (var node in anew) await node.RestartAsync(CancellationToken.None);
                var apart = await Task.WhenAll(_nodes.Select(node => node.WaitForPeersAsync(_nodes.Count)));
                anew = [.. _nodes.Where((_, index) => apart[index] is not null)];
                if (anew.Count == 0) break;
                if (start == StartsMax) MarkBroken(string.Join('\n', apart));
            }
        }
        catch (Exception exception) when (exception is InvalidOperationException or TimeoutException)
        {
            MarkBroken(exception.Message);
        }
        foreach (var node in _nodes) node.MarkRecovered();
    }

    /// <summary>Marks the cluster as unusable, so that it is replaced.</summary>
    public void MarkBroken(string reason) => Broken ??= reason;

    /// <summary>Kills the nodes and the port mappers and waits for them to exit.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync();
        foreach (var service in _nameServices) await service.DisposeAsync();
    }

    private async Task StartAllAsync(CancellationToken cancellationToken)
    {
        foreach (var service in _nameServices) await service.StartAsync(cancellationToken);
        await Task.WhenAll(_nodes.Select(node => node.StartAsync(cancellationToken)));
        if (await _nodes[0].WaitForPeersAsync(_nodes.Count) is { } apart) throw new TimeoutException(apart);
    }
}
