namespace Millrace.Edge.Admission.State;

/// <summary>
/// Tracks the durable jobs that this edge has accepted and that are not known to have finished. Only the most recent
/// <paramref name="jobsMax"/> jobs are counted, and jobs accepted by earlier edge processes are not. Not thread-safe.
/// </summary>
/// <param name="jobsMax">
/// Maximum number of tracked jobs across all tenants, at least 1. Each job uses about 200 bytes.
/// </param>
public sealed class OpenJobTable(int jobsMax = 100_000)
{
    /// <summary>The maximum number of jobs whose status is read concurrently.</summary>
    public const int CheckBatchSize = 16;

    /// <summary>The maximum number of batches in one status check.</summary>
    public const int CheckBatchesMax = 4;

    /// <summary>The delay after a status check that found no finished job.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, OpenJobs> _tenants = new(StringComparer.Ordinal);
    private readonly Dictionary<Guid, LinkedListNode<OpenJob>> _jobs = [];

    // The IDs of the most recently accepted jobs, including those that have finished.
    private readonly Queue<Guid> _latest = new();

    /// <summary>The number of tracked jobs across all tenants.</summary>
    public int Count => _jobs.Count;

    /// <summary>Returns the number of a tenant's jobs that are not known to have finished.</summary>
    public int GetCount(string tenant) => _tenants.GetValueOrDefault(tenant)?.Jobs.Count ?? 0;

    /// <summary>Adds an accepted job. Does nothing if the job is already tracked.</summary>
    public void Add(string tenant, Guid id)
    {
        if (_jobs.ContainsKey(id)) return;
        if (_latest.Count >= jobsMax) End(_latest.Dequeue());
        if (!_tenants.TryGetValue(tenant, out var open)) _tenants.Add(tenant, open = new OpenJobs());
        _jobs.Add(id, open.Jobs.AddLast(new OpenJob(tenant, id)));
        _latest.Enqueue(id);
    }

    /// <summary>Removes a finished job. Does nothing if the job is not tracked.</summary>
    public void End(Guid id)
    {
        if (!_jobs.Remove(id, out var node)) return;
        var (tenant, _) = node.Value;
        var open = _tenants[tenant];
        if (open.Cursor == node) open.Cursor = node.Next;
        open.Jobs.Remove(node);
        if (open.Jobs.Count == 0) _tenants.Remove(tenant);
    }

    /// <summary>
    /// Returns a batch of the tenant's jobs whose status should be checked. The first batch has the oldest jobs, which
    /// usually finish first. Further batches cycle through the other jobs, so that slow jobs do not hide finished ones.
    /// </summary>
    /// <param name="batch">The number of batches in this check so far, none of which had a finished job.</param>
    /// <param name="now">The current time, as an offset from an arbitrary origin.</param>
    /// <returns>An empty list if the check is over. No check then starts for <see cref="CheckInterval"/>.</returns>
    public IReadOnlyList<Guid> TakeJobsToCheck(string tenant, int batch, TimeSpan now)
    {
        if (!_tenants.TryGetValue(tenant, out var open) || now < open.NextCheckAt) return [];
        var count = Math.Min(CheckBatchSize, open.Jobs.Count - (batch * CheckBatchSize));
        if (batch == 0) return [.. open.Jobs.Take(count).Select(job => job.Id)];
        if (batch < CheckBatchesMax && count > 0) return [.. Enumerable.Range(0, count).Select(_ => open.TakeNext())];
        Pause(tenant, now);
        return [];
    }

    /// <summary>Prevents checks of the tenant's jobs for <see cref="CheckInterval"/>.</summary>
    public void Pause(string tenant, TimeSpan now)
    {
        if (_tenants.TryGetValue(tenant, out var open)) open.NextCheckAt = now + CheckInterval;
    }

    private readonly record struct OpenJob(string Tenant, Guid Id);

    private sealed class OpenJobs
    {
        public LinkedList<OpenJob> Jobs { get; } = new();

        public TimeSpan NextCheckAt { get; set; } = TimeSpan.MinValue;

        /// <summary>The next job in the cycle, or null to restart after the batch of the oldest jobs.</summary>
        public LinkedListNode<OpenJob>? Cursor { get; set; }

        public Guid TakeNext()
        {
            var node = Cursor ?? Jobs.Find(Jobs.ElementAt(CheckBatchSize))!;
            Cursor = node.Next;
            return node.Value.Id;
        }
    }
}
