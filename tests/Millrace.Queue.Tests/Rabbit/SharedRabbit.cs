using Millrace.Engines;

[assembly: AssemblyFixture(typeof(Millrace.Queue.Tests.Rabbit.SharedRabbit))]

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// The three-node cluster that all tests in this assembly share. It starts on first use. Not thread-safe.
/// </summary>
public sealed class SharedRabbit : IAsyncDisposable
{
    private RabbitCluster? _cluster;
    private string _folder = "";

    /// <summary>
    /// Returns a cluster with all nodes running. Tests that inject faults recover the cluster afterwards. A cluster
    /// that is broken or has lost a node is replaced.
    /// </summary>
    public async Task<RabbitCluster> ClusterAsync()
    {
        if (_cluster is { Broken: null, NeedsRecovery: false }) return _cluster;
        await DisposeAsync();
        _folder = Directory.CreateTempSubdirectory("millrace-rabbit-").FullName;
        return _cluster = await RabbitCluster.StartAsync(_folder, 3, CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is null) return;
        await _cluster.DisposeAsync();
        _cluster = null;
        Directory.Delete(_folder, recursive: true);
    }
}

/// <summary>Tests that share the cluster run sequentially, because some of them kill nodes.</summary>
[CollectionDefinition(nameof(RabbitTests))]
public sealed class RabbitTests;
