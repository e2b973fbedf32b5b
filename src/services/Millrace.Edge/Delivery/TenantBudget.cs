namespace Millrace.Edge.Delivery;

/// <summary>
/// A number of bytes that tenants share. A tenant can reserve at most half of what the other tenants leave, so a few
/// tenants cannot exhaust it. Thread-safe.
/// </summary>
internal sealed class TenantBudget(long capacity)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _reserved = [];
    private long _free = capacity;

    /// <summary>
    /// Returns a reservation, which the caller must dispose once, or null if the tenant's share is used up.
    /// </summary>
    public IDisposable? TryReserve(string tenant, long bytes)
    {
        lock (_lock)
        {
            if (_reserved.GetValueOrDefault(tenant) + bytes > _free - bytes) return null;
            Add(tenant, bytes);
            return new Reservation(this, tenant, bytes);
        }
    }

    private void Add(string tenant, long bytes)
    {
        lock (_lock)
        {
            _free -= bytes;
            if ((_reserved[tenant] = _reserved.GetValueOrDefault(tenant) + bytes) == 0) _reserved.Remove(tenant);
        }
    }

    private sealed class Reservation(TenantBudget budget, string tenant, long bytes) : IDisposable
    {
        public void Dispose() => budget.Add(tenant, -bytes);
    }
}
