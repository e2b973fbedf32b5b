using Millrace.Core.Tickets;
using Millrace.Testing;

namespace Millrace.Contracts.Tickets;

/// <summary>A test consumer that reads one lease stream.</summary>
public sealed class Consumer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly IAsyncEnumerator<ILease> _stream;
    private Task<bool>? _move;

    /// <summary>
    /// Starts leasing with the given credit from the given lanes, or from the image lanes by default.
    /// </summary>
    public Consumer(ITicketQueue queue, int credit, IReadOnlyList<Lane>? lanes = null)
    {
        Credit = new LeaseCredit(credit);
        _stream = queue.LeaseAsync(lanes ?? Lanes.Images, Credit, _stop.Token)
            .GetAsyncEnumerator(CancellationToken.None);
    }

    /// <summary>The maximum number of leases that the consumer may hold. Tests can change the value.</summary>
    public LeaseCredit Credit { get; }

    /// <summary>Returns the next lease, waiting at most <see cref="Wait.DefaultTimeout"/>.</summary>
    public async Task<ILease> NextAsync()
    {
        RequestNext();
        Assert.True(await _move!.Within(), "The lease stream ended unexpectedly.");
        _move = null;
        return _stream.Current;
    }

    /// <summary>Returns the given number of leases.</summary>
    public async Task<List<ILease>> NextAsync(int count)
    {
        var leases = new List<ILease>();
        while (leases.Count < count) leases.Add(await NextAsync());
        return leases;
    }

    /// <summary>Requests the next lease without waiting for it.</summary>
    public void RequestNext() => _move ??= _stream.MoveNextAsync().AsTask();

    /// <summary>Accepts leases until the consumer is stopped, and passes each lease to the callback.</summary>
    public async Task HoldAllAsync(Action<ILease> taken)
    {
        while (true)
        {
            RequestNext();
            if (!await TryAwaitNextAsync()) return;
            _move = null;
            taken(_stream.Current);
        }
    }

    /// <summary>Stops requesting leases. Existing leases remain valid.</summary>
    public Task StopAsync() => _stop.CancelAsync();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (_move is not null) await TryAwaitNextAsync();
        await _stream.DisposeAsync();
        _stop.Dispose();
    }

    private async Task<bool> TryAwaitNextAsync()
    {
        try
        {
            return await _move!;
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            return false;
        }
    }
}
