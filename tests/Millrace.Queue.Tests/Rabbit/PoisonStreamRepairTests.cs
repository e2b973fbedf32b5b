using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Millrace.Core.Poison;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Rabbit.Links;
using Millrace.Queue.Rabbit.Poison;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>A damaged poison ledger stream is replaced and restored. An intact stream is never deleted.</summary>
[Collection(nameof(RabbitTests))]
[Trait("Length", "long")]
[Trait("Suite", "engines")]
public sealed class PoisonStreamRepairTests(SharedRabbit shared) : IAsyncLifetime
{
    private const int Replaced = 4122;

    private readonly EventLog _log = new();
    private RabbitStore _store = null!;

    public async ValueTask InitializeAsync() => _store = new RabbitStore(await shared.ClusterAsync());

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task DamagedStream_NoticedByAllMembers_IsReplacedOnceAndRestored()
    {
        _store.Options = _store.Options with { PoisonRepairAfter = TimeSpan.FromSeconds(1) };
        var members = Enumerable.Range(0, 4).Select(_ => _store.Ledger(_log)).ToList();
        var strikes = Enumerable.Range(1, 150).Select(PoisonStrike.Create).ToList();
        foreach (var strike in strikes) await members[0].AddStrikeAsync(strike, Cancel).Within();
        await members[0].ReleaseAsync(strikes[0].Fingerprint, "operator", strikes[0].At, Cancel).Within();
        var expected = members[0].List();

        await Task.WhenAll(_store.Cluster.Nodes.Select(node => node.KillAsync()));
        foreach (var node in _store.Cluster.Nodes) node.TearStreams();
        await Task.WhenAll(_store.Cluster.Nodes.Select(node => node.StartAsync(Cancel)));

        await Wait.UntilAsync(() => _log.Events.Contains(Replaced), "the stream is replaced");
        members.Add(_store.Ledger(_log));
        await Wait.UntilAsync(
            () => members.TrueForAll(member => member.LagReason is null && member.List().SequenceEqual(expected)),
            "all members and a new member know the strikes and the release");
        Assert.Single(_log.Events, Replaced);
    }

    [Fact]
    public async Task IntactStream_WhenChecked_IsKept()
    {
        var (repair, nodes) = await CreateRepairAsync();

        Assert.False(await repair.TryDeleteAsync(nodes, Cancel));

        Assert.Contains(_log.Messages, message => message.Contains("is readable", StringComparison.Ordinal));
    }

    [Fact]
    public async Task IntactStream_WhenMajorityHangs_IsKept()
    {
        var (repair, nodes) = await CreateRepairAsync();
        var hung = _store.Cluster.Nodes.Skip(1).ToList();

        // The process knows only the node that still responds, on which the stream cannot commit.
        hung.ForEach(node => node.Pause());
        var isDeleted = await repair.TryDeleteAsync([nodes[0]], Cancel);
        hung.ForEach(node => node.Resume());

        Assert.False(isDeleted);
        var newcomer = _store.Ledger();
        await Wait.UntilAsync(() => newcomer.List().Count == 1, "a new member reads the strike");
    }

    // Stores a strike and stops its writer, so that nothing could restore a deleted stream.
    private async Task<(PoisonStreamRepair Repair, IReadOnlyList<NodeSession> Nodes)> CreateRepairAsync()
    {
        await using (var ledger = _store.Ledger()) await ledger.AddStrikeAsync(PoisonStrike.Create(1), Cancel).Within();
        var options = _store.Options with { Nodes = [_store.Options.Nodes[0]] };
        var broker = _store.Broker(options);
        await Wait.UntilAsync(() => broker.HealthyCluster.Count > 0, "the node is connected");
        return (new PoisonStreamRepair(broker, options, TimeProvider.System, _log), broker.HealthyCluster);
    }

    private sealed class EventLog : ILogger<RabbitPoisonLedger>
    {
        private readonly ITestOutputHelper? _output = TestContext.Current.TestOutputHelper;

        public ConcurrentQueue<int> Events { get; } = [];

        public ConcurrentQueue<string> Messages { get; } = [];

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            Events.Enqueue(eventId.Id);
            Messages.Enqueue(formatter(state, exception));
            _output?.WriteLine($"{TimeProvider.System.GetUtcNow():T} {formatter(state, exception)}");
        }
    }
}
