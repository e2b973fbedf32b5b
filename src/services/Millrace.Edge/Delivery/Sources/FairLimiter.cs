namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Room that tenants share: whoever finds none waits, first come, first served, and no tenant has more than half of it.
/// Safe for any number of threads.
/// </summary>
/// <param name="capacity">How much there is; at least 1.</param>
internal sealed class FairLimiter(long capacity)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _held = new(StringComparer.Ordinal);
    private readonly LinkedList<Waiter> _waiting = [];
    private readonly long _tenantQuota = Math.Max(1, capacity / 2);
    private long _free = capacity;

    /// <summary>Takes room; dispose what comes of it to give it back.</summary>
    /// <param name="tenant">Whose part it is of.</param>
    /// <param name="amount">What is more than a tenant's part counts as all of it.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="OperationCanceledException">There was no room in time.</exception>
    public async Task<FairPermit> EnterAsync(string tenant, long amount, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(tenant, Math.Min(amount, _tenantQuota));
        lock (_lock)
        {
            _waiting.AddLast(waiter);
            GrantWaiters();
        }
        try
        {
            await waiter.Taken.Task.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            if (!Withdraw(waiter)) Release(tenant, waiter.Amount);
            throw;
        }
        return new FairPermit(this, tenant, waiter.Amount, amount);
    }

    /// <summary>Takes more, if there is any now.</summary>
    internal bool TryGrow(string tenant, long amount)
    {
        lock (_lock)
        {
            if (amount > _free || _held.GetValueOrDefault(tenant) + amount > _tenantQuota) return false;
            Take(tenant, amount);
            return true;
        }
    }

    internal void Release(string tenant, long amount)
    {
        lock (_lock)
        {
            _free += amount;
            if ((_held[tenant] -= amount) == 0) _held.Remove(tenant);
            GrantWaiters();
        }
    }

    // Who waits for a tenant's own part lets others by; who waits for room does not, or large ones would wait for ever.
    private void GrantWaiters()
    {
        for (var next = _waiting.First; next is not null && _free > 0;)
        {
            var (waiter, after) = (next.Value, next.Next);
            if (_held.GetValueOrDefault(waiter.Tenant) + waiter.Amount <= _tenantQuota)
            {
                if (waiter.Amount > _free) return;
                _waiting.Remove(next);
                Take(waiter.Tenant, waiter.Amount);
                waiter.Taken.SetResult();
            }
            next = after;
        }
    }

    private void Take(string tenant, long amount)
    {
        _free -= amount;
        _held[tenant] = _held.GetValueOrDefault(tenant) + amount;
    }

    private bool Withdraw(Waiter waiter)
    {
        lock (_lock)
        {
            if (!_waiting.Remove(waiter)) return false;
            GrantWaiters();
            return true;
        }
    }

    private sealed class Waiter(string tenant, long amount)
    {
        public string Tenant => tenant;

        public long Amount => amount;

        public TaskCompletionSource Taken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>Room that somebody has, until it is disposed. For one thread at a time.</summary>
/// <param name="room">Whose.</param>
/// <param name="tenant">Whose part it is of.</param>
/// <param name="counted">What it takes of the room.</param>
/// <param name="granted">What may be held for it: more, where that is above a tenant's part.</param>
internal sealed class FairPermit(FairLimiter room, string tenant, long counted, long granted) : IDisposable
{
    private long _counted = counted;
    private long _granted = granted;

    /// <summary>Makes sure that it is at least so much; false: there is no room for it now.</summary>
    public bool TryReserve(long total)
    {
        var more = total - _granted;
        if (more <= 0) return true;
        if (!room.TryGrow(tenant, more)) return false;
        (_counted, _granted) = (_counted + more, total);
        return true;
    }

    public void Dispose()
    {
        if (_counted > 0) room.Release(tenant, _counted);
        _counted = 0;
    }
}
