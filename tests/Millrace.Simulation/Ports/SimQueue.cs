using System.Runtime.CompilerServices;
using Millrace.Core.Tickets;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Ports;

/// <summary>
/// One process's queue client. It retries each publish until it is confirmed, and leases over one connection per cell.
/// </summary>
internal sealed class SimQueue : ITicketQueue
{
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly SimBroker _broker;
    private readonly SimNetwork _network;
    private readonly PlantedBug _bug;
    private readonly bool[] _healthy;
    private readonly Queue<SimLease> _leases = new();
    private readonly HashSet<SimConnection> _connections = [];
    private IReadOnlyList<Lane> _lanes = [];
    private LeaseCredit? _credit;
    private TaskCompletionSource? _waiting;

    public SimQueue(SimBroker broker, SimNetwork network, SimProcess process, PlantedBug bug)
    {
        (_broker, _network, _bug, Process) = (broker, network, bug, process);
        _healthy = [.. broker.Cells.Select(cell => cell.HasLeader)];
        broker.Join(this);
        process.Died += () => broker.Leave(this);
    }

    public SimProcess Process { get; }

    public bool CompletesOnDelivery => _bug == PlantedBug.CompletedAtHandout;

    public IReadOnlyList<CellHealth> Health =>
        [.. _healthy.Select((isHealthy, cell) => new CellHealth(cell, isHealthy && !Flaps(), "", GetLanes(cell)))];

    public TimeSpan Delay() => _network.Faults.Delay();

    /// <summary>Updates this client's view of whether a cell has a leader.</summary>
    public void SetCellHealth(int cell, bool isHealthy) => _healthy[cell] = isHealthy;

    public async Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        _broker.Order.Sent(ticket);
        var cell = _broker.Cells[ticket.Cell];
        while (true)
        {
            try
            {
                var outcome = await _network.CallAsync(
                    Process, _broker.Process, $"enqueue {ticket.Lane}", () => cell.StoreAsync(ticket), ConfirmTimeout,
                    cancellationToken);
                if (outcome == EnqueueOutcome.Stored) _broker.Order.Confirmed(ticket);
                return outcome;
            }
            catch (IOException)
            {
                // Publish again without a confirm. The ticket may then be stored twice.
                await Task.Delay(RetryDelay, Process.Time, cancellationToken);
            }
        }
    }

    public async IAsyncEnumerable<ILease> LeaseAsync(
        IReadOnlyList<Lane> lanes, LeaseCredit credit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (_lanes, _credit) = (lanes, credit);
        using var watching = credit.Watch(() => _broker.Process.After(TimeSpan.Zero, _broker.Match));
        foreach (var cell in _broker.Cells) Connect(cell);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            while (_leases.TryDequeue(out var lease)) yield return lease;
            _waiting = new TaskCompletionSource();
            await _waiting.Task;
        }
    }

    /// <summary>Receives a lease from the broker.</summary>
    public void Take(SimLease lease)
    {
        _leases.Enqueue(lease);
        _waiting?.TrySetResult();
    }

    /// <summary>Handles a lost connection by reconnecting.</summary>
    public void Lost(SimConnection connection)
    {
        _connections.Remove(connection);
        Reconnect(connection.Cell);
    }

    private void Reconnect(SimCell cell) =>
        Process.After(Process.Line.Between(10, 300), () => Connect(cell));

    private void Connect(SimCell cell)
    {
        if (!cell.HasLeader || _broker.RejectsConsumers || _network.Faults.IsPartitioned(Process, _broker.Process))
        {
            Reconnect(cell);
            return;
        }
        _broker.Process.After(Delay(), () => Accept(cell));
    }

    private void Accept(SimCell cell)
    {
        if (!Process.IsAlive) return;
        if (cell.HasLeader) _connections.Add(new SimConnection(cell, this, _lanes, _credit!));
        else Process.After(Delay(), () => Reconnect(cell));
    }

    /// <summary>Fails all open connections.</summary>
    public void BreakAll(string why)
    {
        foreach (var connection in _connections.ToArray()) connection.Break(why);
    }

    // Only the drained state is simulated. It is unknown while the cell has no leader.
    private LaneHealth[] GetLanes(int cell) =>
    [
        .. _broker.Cells[cell].Dispatcher.GetLaneHealth().Where(lane => lane.Lane.IsDurable()).Select(
            lane => lane with { Depth = 0, IsDrained = lane.IsDrained && _broker.Cells[cell].HasLeader }),
    ];

    private bool Flaps() => _bug == PlantedBug.CellsFlap && Process.Line.Hits(0.1);
}
