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
    /// <summary>The maximum number of jobs in one status check.</summary>
    public const int CheckBatchSize = 16;

    /// <summary>The minimum interval between two status checks of a tenant's jobs.</summary>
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
        node.List!.Remove(node);
        if (_tenants[tenant].Jobs.Count == 0) _tenants.Remove(tenant);
    }

    /// <summary>
    /// Returns the tenant's jobs whose status should be checked next, least recently checked first. Returns an empty
    /// list if the previous check was less than <see cref="CheckInterval"/> ago.
    /// </summary>
    /// <param name="now">The current time, as an offset from an arbitrary origin.</param>
    public IReadOnlyList<Guid> TakeJobsToCheck(string tenant, TimeSpan now)
    {
        if (!_tenants.TryGetValue(tenant, out var open) || now < open.NextCheckAt) return [];
        open.NextCheckAt = now + CheckInterval;
        var looked = new List<Guid>();
        for (var i = Math.Min(CheckBatchSize, open.Jobs.Count); i > 0; i--)
        {
            var first = open.Jobs.First!;
            open.Jobs.RemoveFirst();
            open.Jobs.AddLast(first);
            looked.Add(first.Value.Id);
        }
        return looked;
    }

    private readonly record struct OpenJob(string Tenant, Guid Id);

    private sealed class OpenJobs
    {
        public LinkedList<OpenJob> Jobs { get; } = new();

        public TimeSpan NextCheckAt { get; set; } = TimeSpan.MinValue;
    }
}
