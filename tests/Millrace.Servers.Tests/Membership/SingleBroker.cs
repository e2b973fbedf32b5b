using Millrace.Engines;

namespace Millrace.Servers.Tests.Membership;

/// <summary>One RabbitMQ node for the tests of a class.</summary>
public sealed class SingleBroker : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-rabbit-").FullName;
    private RabbitCluster? _cluster;

    public RabbitNode Node => _cluster!.Nodes[0];

    public async ValueTask InitializeAsync() =>
        _cluster = await RabbitCluster.StartAsync(_folder, 1, CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null) await _cluster.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
