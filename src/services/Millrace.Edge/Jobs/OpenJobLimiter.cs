using System.Diagnostics.Metrics;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Jobs;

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
    private readonly Dictionary<string, Task<bool>> _checks = new(StringComparer.Ordinal);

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
        var quota = TenantQuota.From(limits, _edges()).JobsOpen;
        for (var mayCheck = true; ; mayCheck = await JoinCheckAsync(caller.Tenant, cancellationToken))
        {
            lock (_lock)
            {
                if (_table.GetCount(caller.Tenant) < quota) return null;
            }
            if (!mayCheck) break;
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

    // Concurrent requests share one check. Returns whether another check could find finished jobs.
    private async Task<bool> JoinCheckAsync(string tenant, CancellationToken cancellationToken)
    {
        var own = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<bool>? running;
        lock (_lock) running = _checks.TryAdd(tenant, own.Task) ? null : _checks[tenant];
        if (running is not null) return await running.WaitAsync(cancellationToken);

        // If this request is canceled, a waiting request takes over.
        var shouldRetry = true;
        try
        {
            shouldRetry = await RemoveFinishedAsync(tenant, cancellationToken);
            return shouldRetry;
        }
        catch (ObjectStoreException)
        {
            lock (_lock) _table.Pause(tenant, _time.GetElapsedTime(_start));
            throw;
        }
        finally
        {
            lock (_lock) _checks.Remove(tenant);
            own.SetResult(shouldRetry);
        }
    }

    // Stops after the first batch that has a finished job. Returns false if there is no such batch.
    private async Task<bool> RemoveFinishedAsync(string tenant, CancellationToken cancellationToken)
    {
        for (var batch = 0; ; batch++)
        {
            IReadOnlyList<Guid> jobs;
            lock (_lock) jobs = _table.TakeJobsToCheck(tenant, batch, _time.GetElapsedTime(_start));
            if (jobs.Count == 0) return false;
            var outcomes = await Task.WhenAll(
                jobs.Select(id => _store.HeadAsync(JobKeys.Outcome(tenant, id), cancellationToken)));
            var finished = jobs.Where((_, index) => outcomes[index] is not null).ToList();
            lock (_lock) finished.ForEach(_table.End);
            if (finished.Count > 0) return true;
        }
    }
}
