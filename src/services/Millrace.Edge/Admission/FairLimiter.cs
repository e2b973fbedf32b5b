namespace Millrace.Edge.Admission;

/// <summary>
/// Shares a capacity between owners, usually tenants. An owner can hold at most half of what the other owners leave, so
/// a few owners cannot exhaust the capacity. Requests that fit are granted in order of arrival. Thread-safe.
/// </summary>
/// <param name="capacity">The total capacity, at least 1.</param>
internal sealed class FairLimiter(long capacity)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _held = new(StringComparer.Ordinal);
    private readonly LinkedList<Waiter> _waiting = [];
    private long _capacity = capacity;
    private long _free = capacity;

    /// <summary>The capacity that all owners hold.</summary>
    public long Taken
    {
        get
        {
            lock (_lock) return _capacity - _free;
        }
    }

    private long AmountMax => Math.Max(1, Volatile.Read(ref _capacity) / 2);

    /// <summary>
    /// Changes the total capacity. Existing permits stay valid, even if they exceed the new capacity.
    /// </summary>
    public void Resize(long changed)
    {
        lock (_lock)
        {
            if (changed == _capacity) return;
            (_free, _capacity) = (_free + changed - _capacity, changed);
            GrantWaiters();
        }
    }

    /// <summary>Waits for capacity. Dispose the permit to release the capacity.</summary>
    /// <param name="tenant">The owner whose quota applies.</param>
    /// <param name="amount">The amount to take. An amount above half of the capacity counts as half.</param>
    /// <exception cref="OperationCanceledException">The wait was canceled.</exception>
    public async Task<FairPermit> EnterAsync(string tenant, long amount, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(tenant, Math.Clamp(amount, 1, AmountMax));
        lock (_lock)
        {
            if (TryTake(waiter)) return new FairPermit(this, tenant, waiter.Amount);
            _waiting.AddLast(waiter);
        }
        try
        {
            await waiter.Granted.Task.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            if (!Withdraw(waiter)) Release(tenant, waiter.Amount);
            throw;
        }
        return new FairPermit(this, tenant, waiter.Amount);
    }

    /// <summary>Takes capacity without waiting. Returns null if the owner's share is used up.</summary>
    public FairPermit? TryEnter(string tenant, long amount)
    {
        var waiter = new Waiter(tenant, Math.Clamp(amount, 1, AmountMax));
        lock (_lock) return TryTake(waiter) ? new FairPermit(this, tenant, waiter.Amount) : null;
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

    private void GrantWaiters()
    {
        for (var node = _waiting.First; node is not null && _free > 0;)
        {
            var next = node.Next;
            if (TryTake(node.Value))
            {
                _waiting.Remove(node);
                node.Value.Granted.SetResult();
            }
            node = next;
        }
    }

    // An owner's first permit may take three quarters of the free capacity. With half, a request for the maximum
    // amount would wait until no other owner holds anything.
    private bool TryTake(Waiter waiter)
    {
        var held = _held.GetValueOrDefault(waiter.Tenant);
        var quota = held == 0 ? _free - (_free / 4) : (_free + held) / 2;
        if (held + waiter.Amount > quota) return false;
        _free -= waiter.Amount;
        _held[waiter.Tenant] = held + waiter.Amount;
        return true;
    }

    private bool Withdraw(Waiter waiter)
    {
        lock (_lock) return _waiting.Remove(waiter);
    }

    private sealed class Waiter(string tenant, long amount)
    {
        public string Tenant => tenant;

        public long Amount => amount;

        public TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>Capacity taken from a <see cref="FairLimiter"/> until the permit is disposed. Not thread-safe.</summary>
internal sealed class FairPermit(FairLimiter limiter, string tenant, long amount) : IDisposable
{
    private long _amount = amount;

    /// <summary>Releases all capacity above <paramref name="remaining"/>.</summary>
    public void Shrink(long remaining)
    {
        if (remaining >= _amount) return;
        limiter.Release(tenant, _amount - remaining);
        _amount = remaining;
    }

    public void Dispose() => Shrink(0);
}
