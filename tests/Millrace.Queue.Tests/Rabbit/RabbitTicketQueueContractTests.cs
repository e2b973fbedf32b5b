using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;

namespace Millrace.Queue.Tests.Rabbit;

[Collection(nameof(RabbitTests))]
[Trait("Suite", "engines")]
public sealed class RabbitTicketQueueContractTests(SharedRabbit shared) : TicketQueueContract
{
    private RabbitStore? _store;

    // Each lane has its own prefetch window: the full credit for the interactive lane, and one less for each slow lane.
    protected override int CreditBound(int credit) => credit + (2 * Math.Max(1, credit - 1));

    protected override int? GetPrefetchLimit(Lane lane, int credit) =>
        lane == Lane.Interactive ? credit : Math.Max(1, credit - 1);

    // The broker notifies publishers asynchronously that a queue is full, and stores the messages already in flight.
    protected override int LimitOvershoot => 64;

    protected override async ValueTask<ITicketQueue> CreateAsync(int ticketsMax)
    {
        _store = new RabbitStore(await shared.ClusterAsync());
        _store.Options = _store.Options with
        {
            InteractiveMax = ticketsMax,
            HeavyMax = ticketsMax,
            BulkMax = ticketsMax,
            WebhookMax = ticketsMax,
        };
        return _store.Queue();
    }

    protected override async ValueTask<ITicketQueue> ReopenAsync(ITicketQueue queue)
    {
        await ((IAsyncDisposable)queue).DisposeAsync();
        return _store!.Queue();
    }

    protected override ValueTask<IAsyncDisposable> StallAsync(ITicketQueue queue)
    {
        foreach (var node in _store!.Cluster.Nodes) node.Pause();
        return ValueTask.FromResult<IAsyncDisposable>(new Resuming(_store));
    }

    public override ValueTask DisposeAsync() => _store?.DisposeAsync() ?? ValueTask.CompletedTask;

    private sealed class Resuming(RabbitStore store) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            foreach (var node in store.Cluster.Nodes) node.Resume();
            return ValueTask.CompletedTask;
        }
    }
}
