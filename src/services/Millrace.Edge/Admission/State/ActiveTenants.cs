namespace Millrace.Edge.Admission.State;

/// <summary>
/// Tracks the tenants that hold a slot or whose token bucket has not refilled yet. Other tenants have no state worth
/// keeping and are evicted, a few per event.
/// </summary>
/// <param name="idleMax">
/// Maximum number of tracked tenants that hold no slot, at least 1. Above this limit, the tenant whose bucket refills
/// soonest is evicted, which resets its bucket.
/// </param>
internal sealed class ActiveTenants(int idleMax)
{
    private const int EvictionsPerEvent = 4;

    private readonly Dictionary<string, TenantLoad> _loads = new(StringComparer.Ordinal);

    // Contains every tenant that holds no slot. The sort key is the time at which the tenant's token bucket will be
    // full, as computed when the tenant was added.
    private readonly PriorityQueue<TenantLoad, TimeSpan> _idle = new();

    public int Count => _loads.Count;

    public TenantLoad? Find(string tenant) => _loads.GetValueOrDefault(tenant);

    public TenantLoad FindOrAdd(string tenant)
    {
        if (_loads.TryGetValue(tenant, out var load)) return load;
        load = new TenantLoad(tenant);
        _loads.Add(tenant, load);
        return load;
    }

    /// <summary>
    /// Evicts idle tenants. Call this at the end of each event, passing the tenant that the event concerned.
    /// </summary>
    public void EvictIdle(TenantLoad load, TimeSpan now)
    {
        TrackOrEvict(load, now);
        for (var i = 0; i < EvictionsPerEvent && _idle.TryPeek(out _, out var due) && due <= now; i++) DequeueIdle(now);
        while (_idle.Count > idleMax) DequeueIdle(TimeSpan.MaxValue);
    }

    // Removes the first tenant from the idle queue and evicts the tenant if possible. A tenant that has acquired a slot
    // in the meantime is not evicted, and rejoins the queue when its last slot is released.
    private void DequeueIdle(TimeSpan now)
    {
        var load = _idle.Dequeue();
        load.IsInIdleQueue = false;
        TrackOrEvict(load, now);
    }

    private void TrackOrEvict(TenantLoad load, TimeSpan now)
    {
        if (load.InFlight > 0 || load.IsInIdleQueue) return;
        if (load.Bucket.FullAt <= now)
        {
            _loads.Remove(load.Tenant);
            return;
        }
        load.IsInIdleQueue = true;
        _idle.Enqueue(load, load.Bucket.FullAt);
    }
}
