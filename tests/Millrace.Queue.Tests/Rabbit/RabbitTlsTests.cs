using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitTlsTests(SharedRabbit shared) : IAsyncLifetime
{
    private readonly TestAuthority _other = new();
    private RabbitStore _store = null!;
    private TlsProxy _proxy = null!;

    public async ValueTask InitializeAsync()
    {
        _store = new RabbitStore(await shared.ClusterAsync());
        _proxy = new TlsProxy(_store.Cluster.Nodes[0].Port);
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        await _proxy.DisposeAsync();
        _other.Dispose();
    }

    [Fact]
    public async Task Enqueue_WithMutualTls_IsStored()
    {
        var queue = _store.Queue(options: Options());

        var outcome = await queue.EnqueueAsync(NumberedTicket.Create(1), CancellationToken.None).Within();

        Assert.Equal(EnqueueOutcome.Stored, outcome);
    }

    [Fact]
    public async Task Broker_WhenCertificateNameMismatches_ReportsTlsFailure()
    {
        var broker = _store.Broker(Options() with { ServerName = "another.test" });

        await Wait.UntilAsync(
            () => broker.UnavailableReason?.Contains("TLS handshake failed", StringComparison.Ordinal) == true,
            "the TLS failure is reported");
    }

    [Fact]
    public async Task Broker_WhenAuthorityIsUntrusted_ReportsTlsFailure()
    {
        var broker = _store.Broker(Options() with { CaFile = null });

        await Wait.UntilAsync(
            () => broker.UnavailableReason?.Contains("TLS handshake failed", StringComparison.Ordinal) == true,
            "the TLS failure is reported");
    }

    [Fact]
    public async Task Broker_WithAnotherAuthority_NamesTheCertificate()
    {
        var broker = _store.Broker(Options() with { CaFile = _other.RootPath });

        await Wait.UntilAsync(
            () => broker.UnavailableReason?.Contains("TLS handshake failed", StringComparison.Ordinal) == true,
            "the TLS failure is reported");
        Assert.Contains("CN=broker.test", broker.UnavailableReason, StringComparison.Ordinal);
    }

    private RabbitQueueOptions Options()
    {
        var chain = _proxy.Authority.WriteChain("millrace");
        return _store.Options with
        {
            Nodes = [_proxy.Address],
            CaFile = _proxy.Authority.WriteBundle(_other),
            ClientCertificateFile = chain,
            ClientKeyFile = chain,
            ServerName = "broker.test",
        };
    }
}
