using System.Collections.Concurrent;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Queue.Rabbit;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>
/// Sends tickets continuously from one producer to one consumer. Despite broker faults, every stored ticket must
/// arrive, and first deliveries must be in enqueue order.
/// </summary>
internal sealed class TicketFlow : IAsyncDisposable
{
    private readonly RabbitTicketQueue _queue;
    private readonly Consumer _consumer;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<int> _firsts = new();
    private readonly ConcurrentDictionary<int, int> _seen = new();
    private readonly Task _enqueuing;
    private readonly Task _consuming;
    private int _stored;
    private TimeSpan _longest;
    private TimeSpan _longestGap;
    private long _taken = TimeProvider.System.GetTimestamp();

    private TicketFlow(RabbitStore store)
    {
        _queue = store.Queue();
        _consumer = new Consumer(_queue, credit: 1);
        _enqueuing = EnqueueAsync();
        _consuming = _consumer.HoldAllAsync(Take);
    }

    /// <summary>Whether the cell reports that it accepts tickets.</summary>
    public bool IsHealthy => _queue.Health[0].IsHealthy;

    /// <summary>Starts a flow and waits for the first tickets to arrive.</summary>
    public static async Task<TicketFlow> StartAsync(RabbitStore store)
    {
        var flow = new TicketFlow(store);
        await flow.WaitForTicketsAsync(50);
        return flow;
    }

    /// <summary>Waits until the given number of additional tickets have been stored and delivered.</summary>
    public async Task WaitForTicketsAsync(int count)
    {
        var (stored, come) = (Volatile.Read(ref _stored), _seen.Count);
        await Wait.UntilAsync(
            () => Volatile.Read(ref _stored) >= stored + count && _seen.Count >= come + count,
            $"{count} more tickets are delivered ({_stored} stored and {_seen.Count} delivered so far)");
    }

    /// <summary>Stops enqueuing, waits for all stored tickets, and asserts their order.</summary>
    public async Task AssertAllDeliveredInOrderAsync()
    {
        await _stop.CancelAsync();
        await _enqueuing.WaitAsync(Wait.DefaultTimeout, TimeProvider.System);
        await Wait.UntilAsync(() => _seen.Count >= _stored, $"all {_stored} tickets arrive ({_seen.Count} so far)");
        Assert.Equal(_firsts.Order(), _firsts);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{_stored} stored, {_seen.Values.Sum() - _seen.Count} redelivered, "
            + $"longest enqueue {_longest.TotalSeconds:F2} s, longest delivery gap {_longestGap.TotalSeconds:F2} s");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _consumer.StopAsync();
        await _consuming;
        await _consumer.DisposeAsync();
        await _enqueuing;
        _stop.Dispose();
    }

    private async Task EnqueueAsync()
    {
        for (var number = 1; !_stop.IsCancellationRequested; number++)
        {
            var start = TimeProvider.System.GetTimestamp();
            var outcome = await _queue.EnqueueAsync(NumberedTicket.Create(number), CancellationToken.None).Within();
            Assert.Equal(EnqueueOutcome.Stored, outcome);
            var waited = TimeProvider.System.GetElapsedTime(start);
            if (waited > _longest) _longest = waited;
            Interlocked.Increment(ref _stored);
        }
    }

    // Tickets of a lost consumer are redelivered after later tickets, so only first deliveries count for the order.
    private void Take(ILease lease)
    {
        var gap = TimeProvider.System.GetElapsedTime(_taken);
        _taken = TimeProvider.System.GetTimestamp();
        if (gap > _longestGap) _longestGap = gap;
        var number = lease.Ticket.Number();
        var times = _seen.AddOrUpdate(number, 1, (_, before) => before + 1);
        if (times == 1 && lease.Deliveries == 1) _firsts.Enqueue(number);
        _ = lease.CompleteAsync().AsTask();
    }
}
