using Millrace.Core.Tickets;
using Millrace.Queue.Sqlite;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Ports;

/// <summary>
/// The simulated broker. Its cells store tickets durably and use the product's own dispatcher for ordering, lanes,
/// credit and redelivery. Confirms can be lost, connections can fail, a cell can temporarily lose its leader, and the
/// tickets of all jobs can be lost.
/// </summary>
internal sealed class SimBroker
{
    private static readonly SqliteQueueOptions LargeLimits =
        new() { MemoryTicketsMax = 10_000, DiskTicketsMax = 10_000 };

    private readonly PlantedBug _bug;
    private readonly List<SimQueue> _members = [];
    private int _pendingLosses;

    public SimBroker(Timeline line, int cells, InvariantChecker checker, OrderChecker order, PlantedBug bug)
    {
        _bug = bug;
        Order = order;
        Process = new SimProcess(line, "broker",
            TimeSpan.Zero)
        { OnUnexpectedException = fault => checker.ReportException("broker", fault) };
        Cells = [.. Enumerable.Range(0, cells)
            .Select(cell => new SimCell(this, cell, new LeaseDispatcher(LargeLimits, Process.Time), bug))];
    }

    public SimProcess Process { get; }

    public OrderChecker Order { get; }

    public IReadOnlyList<SimCell> Cells { get; }

    /// <summary>The number of waiting and leased tickets.</summary>
    public int Depth => Cells.Sum(cell => cell.Depth);

    /// <summary>Whether workers cannot connect, so that tickets accumulate.</summary>
    public bool RejectsConsumers => _pendingLosses > 0;

    /// <summary>The number of tickets that <see cref="LoseJobs"/> has removed.</summary>
    public int LostTickets { get; private set; }

    /// <summary>Delivers waiting tickets after a worker's credit has changed.</summary>
    public void Match()
    {
        foreach (var cell in Cells) cell.Dispatcher.Match();
    }

    public void Join(SimQueue member) => _members.Add(member);

    public void Leave(SimQueue member) => _members.Remove(member);

    /// <summary>Removes a cell's leader for the given time. Clients learn of each change after a delay.</summary>
    public void RemoveLeader(int cell, TimeSpan time)
    {
        var line = Process.Line;
        Order.CellsMayDiffer = true;
        Process.Log($"cell {cell} has no leader for {time}");
        Cells[cell].RemoveLeader();
        NotifyClients(cell, false);
        line.After(time, Process, () =>
        {
            Cells[cell].Elect();
            NotifyClients(cell, true);
        });
    }

    /// <summary>Disconnects the workers, and after a delay removes the waiting and leased tickets of jobs.</summary>
    public void LoseJobs(TimeSpan delay)
    {
        _pendingLosses++;
        foreach (var cell in Cells) cell.Disconnect("the queue is about to be lost");
        Process.Line.After(delay, Process, () =>
        {
            foreach (var cell in Cells) Process.Watch(cell.RemoveJobsAsync(RecordLoss));
            _pendingLosses--;
        });
    }

    private void RecordLoss(Ticket ticket)
    {
        Process.Log($"loses the ticket of job {ticket.Id}");
        Order.RecordRequestEnded(ticket.Id);
        LostTickets++;
    }

    private void NotifyClients(int cell, bool isHealthy)
    {
        foreach (var member in _members)
            member.Process.After(Process.Line.Between(1, 300), () => member.SetCellHealth(cell, isHealthy));
    }
}

/// <summary>One cell of the broker.</summary>
internal sealed class SimCell(SimBroker broker, int number, LeaseDispatcher dispatcher, PlantedBug bug)
{
    private readonly List<SimConnection> _connections = [];
    private readonly List<Ticket> _unstored = [];
    private readonly HashSet<WaitingTicket> _overtaken = [];

    public int Number => number;

    public LeaseDispatcher Dispatcher => dispatcher;

    public SimBroker Broker => broker;

    public bool HasLeader { get; private set; } = true;

    /// <summary>The number of waiting and leased tickets.</summary>
    public int Depth => (int)dispatcher.GetLaneHealth().Sum(lane => lane.Depth) + _connections.Sum(each => each.Held);

    /// <summary>Enqueues a ticket. The ticket is durable when the task completes.</summary>
    /// <exception cref="IOException">The cell has no leader.</exception>
    public async Task<EnqueueOutcome> StoreAsync(Ticket ticket)
    {
        if (!HasLeader) throw new IOException("There is no leader.");
        if (bug == PlantedBug.ConfirmBeforeStore)
        {
            _unstored.Add(ticket);
            broker.Process.After(broker.Process.Line.Between(5, 400), () =>
            {
                if (_unstored.Remove(ticket)) dispatcher.TryAdd(ticket);
            });
            return EnqueueOutcome.Stored;
        }
        // The order is fixed on arrival. The delay simulates replication to a majority.
        var isStored = dispatcher.TryAdd(ticket);
        await Task.Delay(broker.Process.Line.Between(0.5, 5), broker.Process.Time);
        return isStored ? EnqueueOutcome.Stored : EnqueueOutcome.Full;
    }

    public void Add(SimConnection connection) => _connections.Add(connection);

    public void Remove(SimConnection connection) => _connections.Remove(connection);

    public void RemoveLeader()
    {
        HasLeader = false;
        // Tickets that were not replicated are lost with the leader.
        _unstored.Clear();
        Disconnect("the cell lost its leader");
    }

    public void Disconnect(string why)
    {
        foreach (var connection in _connections.ToArray()) connection.Break(why);
    }

    /// <summary>Removes the tickets of jobs that are ready for delivery.</summary>
    public async Task RemoveJobsAsync(Action<Ticket> removed)
    {
        var subscriber = new LeaseSubscriber([Lane.Bulk], new LeaseCredit(2));
        using var empty = new CancellationTokenSource(TimeSpan.FromMilliseconds(1), broker.Process.Time);
        while (await dispatcher.TakeAsync(subscriber, empty.Token) is { } waiting)
        {
            dispatcher.Free(subscriber, Lane.Bulk);
            removed(waiting.Ticket!);
        }
    }

    public void Elect() => HasLeader = true;

    /// <summary>Returns whether the planted bug delays this ticket, so that a later ticket overtakes it.</summary>
    public bool Overtakes(WaitingTicket ticket) => bug == PlantedBug.QueueOvertakes
        && ticket.Deliveries == 0 && _overtaken.Add(ticket) && broker.Process.Line.Hits(0.1);
}
