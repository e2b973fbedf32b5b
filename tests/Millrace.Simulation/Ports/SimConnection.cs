using Millrace.Core.Tickets;
using Millrace.Queue.Sqlite;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Ports;

/// <summary>
/// A worker's connection to a cell. Leases and acknowledgments each arrive in order. When the connection fails, its
/// leased tickets are redelivered, and so are the completed tickets whose acknowledgments a busy worker has deferred.
/// </summary>
internal sealed class SimConnection : IDisposable
{
    private readonly SimCell _cell;
    private readonly SimQueue _member;
    private readonly LeaseSubscriber _subscriber;
    private readonly CancellationTokenSource _closing = new();
    private readonly Dictionary<long, WaitingTicket> _held = [];
    private readonly Queue<WaitingTicket> _deferred = new();
    private readonly LeaseCredit _credit;
    private TimeSpan _thereAt;
    private TimeSpan _backAt;
    private bool _isOpen = true;

    public SimConnection(SimCell cell, SimQueue member, IReadOnlyList<Lane> lanes, LeaseCredit credit)
    {
        (_cell, _member, _subscriber) = (cell, member, new LeaseSubscriber(lanes, credit));
        _credit = credit;
        cell.Add(this);
        member.Process.Died += OnWorkerCrashed;
        Broker.Watch(DeliverAsync());
    }

    public SimCell Cell => _cell;

    /// <summary>The number of leases held on this connection.</summary>
    public int Held => _held.Count;

    /// <summary>Whether the worker still considers the connection open.</summary>
    public bool IsOpenAtWorker { get; private set; } = true;

    private SimProcess Broker => _cell.Broker.Process;

    /// <summary>Closes the connection immediately on the broker, and after a delay on the worker.</summary>
    public void Break(string why)
    {
        if (!_isOpen) return;
        _isOpen = false;
        Broker.Log($"{_member.Process.Name} loses cell {_cell.Number} with {_held.Count} leases: {why}");
        SynchronizationContext.SetSynchronizationContext(Broker.Context);
        _cell.Remove(this);
        Dispose();
        foreach (var held in _held.Values.Concat(_deferred).OrderBy(held => held.Order))
            _cell.Dispatcher.Requeue(_subscriber, held, TimeSpan.Zero);
        _held.Clear();
        _member.Process.After(Broker.Line.Between(1, 500), () =>
        {
            IsOpenAtWorker = false;
            _member.Lost(this);
        });
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _closing.Cancel();
        _closing.Dispose();
    }

    /// <summary>
    /// Sends a completion or release to the broker. The message is dropped if the connection has failed.
    /// </summary>
    /// <param name="order">The sequence number of the ticket.</param>
    /// <param name="delay">The redelivery delay for a release, or null for a completion.</param>
    public void SendSettlement(long order, TimeSpan? delay)
    {
        _backAt = GetArrivalTime(_backAt);
        Broker.After(_backAt - Broker.Line.Now, () => ApplySettlement(order, delay));
    }

    private void ApplySettlement(long order, TimeSpan? delay)
    {
        if (!_isOpen || !_held.Remove(order, out var held)) return;
        if (delay is { } wait) _cell.Dispatcher.Requeue(_subscriber, held, wait);
        else Complete(held);
    }

    // Like the RabbitMQ adapter, a worker that is at least half busy fills the rest of its prefetch count with
    // deferred acknowledgments.
    private void Complete(WaitingTicket held)
    {
        _deferred.Enqueue(held);
        var deferredMax = _held.Count * 2 >= _credit.Tickets ? _credit.Peak - _credit.Tickets : 0;
        while (_deferred.Count > deferredMax) _deferred.Dequeue();
        _cell.Dispatcher.Free(_subscriber, held.Lane);
    }

    private async Task DeliverAsync()
    {
        var closing = _closing.Token;
        while (await _cell.Dispatcher.TakeAsync(_subscriber, closing) is { } waiting)
        {
            if (_cell.Overtakes(waiting))
            {
                _cell.Dispatcher.Requeue(_subscriber, waiting, TimeSpan.FromMilliseconds(300));
                continue;
            }
            var taken = waiting with { Deliveries = waiting.Deliveries + 1 };
            if (!_isOpen)
            {
                _cell.Dispatcher.Requeue(_subscriber, waiting, TimeSpan.Zero);
                return;
            }
            _held.Add(taken.Order, taken);
            _cell.Broker.Order.RecordDelivery(taken.Ticket!);
            LogDelivery(taken);
            if (_member.CompletesOnDelivery) SendSettlement(taken.Order, null);
            _thereAt = GetArrivalTime(_thereAt);
            _member.Process.After(_thereAt - Broker.Line.Now, () => _member.Take(new SimLease(this, taken)));
        }
    }

    private void LogDelivery(WaitingTicket taken)
    {
        if (Broker.Line.Trace is null) return;
        var ticket = taken.Ticket!;
        var copy = ticket.Hedge ? "hedge" : "attempt";
        var way = $"{ticket.Tenant} {taken.Lane}, {copy} {ticket.Attempt}, delivery {taken.Deliveries}";
        Broker.Log($"delivers {ticket.Id} to {_member.Process.Name}: {way}");
    }

    // Returns an arrival time after that of the previous message, so that messages stay in order.
    private TimeSpan GetArrivalTime(TimeSpan last)
    {
        var at = Broker.Line.Now + _member.Delay();
        return at > last ? at : last + TimeSpan.FromTicks(1);
    }

    private void OnWorkerCrashed() => Broker.After(Broker.Line.Between(1, 200), () => Break("the worker crashed"));
}

/// <summary>A lease held by a simulated worker.</summary>
internal sealed class SimLease(SimConnection connection, WaitingTicket held) : ILease
{
    private bool _ended;

    public Ticket Ticket => held.Ticket!;

    public int Deliveries => held.Deliveries;

    public ValueTask<bool> CompleteAsync()
    {
        End(null);
        return new(connection.IsOpenAtWorker);
    }

    public ValueTask ReleaseAsync(TimeSpan delay)
    {
        End(delay);
        return default;
    }

    private void End(TimeSpan? delay)
    {
        if (_ended) throw new InvalidOperationException("The lease has already been completed or released.");
        _ended = true;
        if (connection.IsOpenAtWorker) connection.SendSettlement(held.Order, delay);
    }
}
