using Microsoft.Extensions.Options;

namespace Millrace.Webhooks.Sending;

/// <summary>
/// Limits the number of concurrent webhook requests per tenant, with a bounded FIFO wait queue. Thread-safe.
/// </summary>
internal sealed class TenantSendSlots(IOptions<SenderOptions> options)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, TenantSlotState> _tenants = [];

    /// <summary>
    /// Acquires a slot, waiting if necessary. Returns null if the tenant's slots and wait queue are both full.
    /// </summary>
    public async Task<IDisposable?> EnterAsync(string tenant, CancellationToken cancellationToken)
    {
        TaskCompletionSource turn;
        lock (_lock)
        {
            if (!_tenants.TryGetValue(tenant, out var line)) _tenants[tenant] = line = new TenantSlotState();
            if (line.Held < options.Value.TenantConcurrency)
            {
                line.Held++;
                return new SendSlot(this, tenant);
            }
            if (line.Waiting.Count >= options.Value.TenantWaitingMax) return null;
            turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            line.Waiting.AddLast(turn);
        }
        await using var withdrawing = cancellationToken.Register(() => CancelWait(tenant, turn, cancellationToken));
        await turn.Task;
        return new SendSlot(this, tenant);
    }

    private void CancelWait(string tenant, TaskCompletionSource turn, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_tenants.TryGetValue(tenant, out var line) && line.Waiting.Remove(turn))
                turn.TrySetCanceled(cancellationToken);
        }
    }

    // Transfers the slot to the next waiter. A tenant with no slots in use is removed.
    private void Release(string tenant)
    {
        lock (_lock)
        {
            var line = _tenants[tenant];
            if (line.Waiting.First is { } next)
            {
                line.Waiting.RemoveFirst();
                next.Value.TrySetResult();
            }
            else if (--line.Held == 0)
            {
                _tenants.Remove(tenant);
            }
        }
    }

    private sealed class TenantSlotState
    {
        public int Held { get; set; }

        public LinkedList<TaskCompletionSource> Waiting { get; } = [];
    }

    private sealed class SendSlot(TenantSendSlots places, string tenant) : IDisposable
    {
        private int _left;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _left, 1) == 0) places.Release(tenant);
        }
    }
}
