using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Millrace.Core.Tickets;

namespace Millrace.Edge.Tests.Dispatch;

/// <summary>An in-memory FIFO queue. The test takes tickets from it as a worker would.</summary>
internal sealed class MemoryQueue : ITicketQueue
{
    private readonly Channel<Ticket> _tickets = Channel.CreateUnbounded<Ticket>();

    public bool IsFull { get; set; }

    /// <summary>Whether the queue has a leader. If false, an enqueue blocks until it is canceled.</summary>
    public bool HasLeader { get; set; } = true;

    public int Cells { get; set; } = 1;

    public string? Alarm { get; set; }

    /// <summary>A backlog to report instead of the real one.</summary>
    public IReadOnlyList<LaneHealth>? Backlog { get; set; }

    public IReadOnlyList<CellHealth> Health =>
        [.. Enumerable.Range(0, Cells).Select(
            cell => new CellHealth(cell, HasLeader, HasLeader ? "" : "No leader.", Backlog ?? GetLanes())
            {
                Alarm = Alarm,
            })];

    public async Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        if (IsFull) return EnqueueOutcome.Full;
        if (!HasLeader) await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        // Round-trips the ticket through the serializer, as a real queue does.
        Add(TicketSerializer.Read(TicketSerializer.Write(ticket)).Value!);
        return EnqueueOutcome.Stored;
    }

    public void Add(Ticket ticket) => _tickets.Writer.TryWrite(ticket);

    public bool IsEmpty => _tickets.Reader.Count == 0;

    /// <summary>Waits for the next ticket and removes it.</summary>
    public async Task<Ticket> TakeAsync()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(EdgeServer.WaitTimeout);
        return await _tickets.Reader.ReadAsync(patience.Token);
    }

    public async IAsyncEnumerable<ILease> LeaseAsync(
        IReadOnlyList<Lane> lanes, LeaseCredit credit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var ticket in _tickets.Reader.ReadAllAsync(cancellationToken))
            yield return new Lease(this, ticket);
    }

    private LaneHealth[] GetLanes() =>
        [.. Lanes.All.Select(lane => new LaneHealth(lane, 0, TimeSpan.Zero) { IsDrained = IsEmpty })];

    private sealed class Lease(MemoryQueue queue, Ticket ticket) : ILease
    {
        public Ticket Ticket => ticket;

        public int Deliveries => 1;

        public ValueTask<bool> CompleteAsync() => ValueTask.FromResult(true);

        public ValueTask ReleaseAsync(TimeSpan delay)
        {
            queue.Add(ticket);
            return ValueTask.CompletedTask;
        }
    }
}
