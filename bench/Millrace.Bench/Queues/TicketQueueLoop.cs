using Millrace.Core.Cells;
using Millrace.Core.Tickets;

namespace Millrace.Bench.Queues;

/// <summary>Passes tickets through any <see cref="ITicketQueue"/> implementation.</summary>
internal sealed class TicketQueueLoop : ITicketLoop
{
    private const int Credit = 256;
    private const int Tenants = 64;

    private static readonly TimeSpan TicketTimeout = TimeSpan.FromSeconds(30);

    private readonly ITicketQueue _queue;
    private readonly IAsyncDisposable _owner;
    private readonly int _cells;
    private readonly Lane _lane;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _consuming;
    private int _left;
    private int _number;
    private TaskCompletionSource _done = new();

    // Leasing pauses between rounds so that the backlog stays in the queue.
    private TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates a loop over a queue.</summary>
    /// <param name="cells">Number of cells across which the tenants are spread.</param>
    /// <param name="engines">IDs of the external processes whose CPU time is counted.</param>
    /// <param name="owner">Disposed together with the loop.</param>
    public TicketQueueLoop(
        string name, ITicketQueue queue, Lane lane, int cells, IReadOnlyList<int> engines, IAsyncDisposable owner)
    {
        (Name, _queue, _lane, _cells, Engines, _owner) = (name, queue, lane, cells, engines, owner);
        _consuming = ConsumeAsync();
    }

    public string Name { get; }

    public IReadOnlyList<int> Engines { get; }

    /// <summary>Creates a realistic ticket of 300 to 500 bytes.</summary>
    public static Ticket Ticket(int number, Lane lane, int cells)
    {
        var tenant = $"tenant-{number % Tenants}";
        return new Ticket
        {
            Id = new Guid(number, 0, 0, new byte[8]),
            Tenant = tenant,
            Lane = lane,
            Cell = CellSelector.GetCells(tenant, cells).Primary,
            Transform = "width=300&format=jpeg&quality=80",
            Source = "http://127.0.0.1:9000",
            ContentHash = new string('0', 64),
            SourceBytes = 256_000,
            Pixels = 1_000_000,
            Deadline = TimeProvider.System.GetUtcNow() + TicketTimeout,
            Remaining = TicketTimeout,
        };
    }

    public async Task RunAsync(int tickets, int inFlight, CancellationToken cancellationToken)
    {
        _done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _left = tickets;
        _begun.TrySetResult();
        await EnqueueAsync(tickets, inFlight, cancellationToken);
        await _done.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Enqueues tickets without consuming them, which creates a backlog for later rounds.</summary>
    public async Task EnqueueAsync(int tickets, int inFlight, CancellationToken cancellationToken)
    {
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, inFlight).Select(_ => OneByOneAsync()));

        async Task OneByOneAsync()
        {
            while (Interlocked.Increment(ref next) < tickets)
            {
                var ticket = Ticket(Interlocked.Increment(ref _number), _lane, _cells);
                while (await _queue.EnqueueAsync(ticket, cancellationToken) == EnqueueOutcome.Full) await Task.Yield();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        try
        {
            await _consuming;
        }
        catch (OperationCanceledException)
        {
            // Expected after the cancellation above.
        }
        await _owner.DisposeAsync();
        _stop.Dispose();
    }

    private async Task ConsumeAsync()
    {
        await _begun.Task.WaitAsync(_stop.Token);
        await foreach (var lease in _queue.LeaseAsync(Lanes.Images, new LeaseCredit(Credit), _stop.Token))
        {
            await lease.CompleteAsync();
            if (Interlocked.Decrement(ref _left) > 0) continue;
            _begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _done.TrySetResult();
            await _begun.Task.WaitAsync(_stop.Token);
        }
    }
}
