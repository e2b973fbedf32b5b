using System.Diagnostics.Metrics;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Enforces each tenant's limit on unfinished jobs without scanning the object store. The edge counts the jobs that it
/// accepted against its own quota, and queries the store only when a tenant has reached that quota. Thread-safe.
/// </summary>
internal sealed class OpenJobLimiter
{
    private readonly IObjectStore _store;
    private readonly LiveEdges _edges;
    private readonly AdmissionMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly long _start;
    private readonly Lock _lock = new();
    private readonly OpenJobTable _table = new();

    public OpenJobLimiter(
        IObjectStore store, LiveEdges edges, AdmissionMetrics metrics, IMeterFactory meters, TimeProvider time)
    {
        (_store, _edges, _metrics, _time, _start) = (store, edges, metrics, time, time.GetTimestamp());
        meters.Create("Millrace.Edge").CreateObservableUpDownCounter(
            "millrace.admission.open_jobs", () => Count, "{job}",
            "Jobs accepted by this edge that still count against their tenant's limit on unfinished jobs.");
    }

    private int Count
    {
        get
        {
            lock (_lock) return _table.Count;
        }
    }

    /// <summary>Returns an error if the tenant has reached its limit on unfinished jobs.</summary>
    /// <exception cref="ObjectStoreException">The status of the jobs could not be read.</exception>
    public async ValueTask<Problem?> CheckAsync(Caller caller, CancellationToken cancellationToken)
    {
        if (caller.Limits is not { } limits) return null;
        var most = TenantQuota.From(limits, _edges()).JobsOpen;
        IReadOnlyList<Guid> looks;
        lock (_lock)
        {
            if (_table.GetCount(caller.Tenant) < most) return null;
            looks = _table.TakeJobsToCheck(caller.Tenant, _time.GetElapsedTime(_start));
        }
        foreach (var id in await FindFinishedAsync(caller.Tenant, looks, cancellationToken))
        {
            lock (_lock) _table.End(id);
        }
        lock (_lock)
        {
            if (_table.GetCount(caller.Tenant) < most) return null;
        }
        var problem = PlanErrors.OpenJobsExceeded(limits);
        _metrics.Rejected(problem);
        return problem;
    }

    /// <summary>Records a job that this edge has accepted.</summary>
    public void Add(in Caller caller, Guid id)
    {
        if (caller.Limits is null) return;
        lock (_lock) _table.Add(caller.Tenant, id);
    }

    private async Task<IEnumerable<Guid>> FindFinishedAsync(
        string tenant, IReadOnlyList<Guid> jobs, CancellationToken cancellationToken)
    {
        var heads = await Task.WhenAll(
            jobs.Select(id => _store.HeadAsync(JobKeys.Outcome(tenant, id), cancellationToken)));
        return jobs.Where((_, number) => heads[number] is not null);
    }
}
