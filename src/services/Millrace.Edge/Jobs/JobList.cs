using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Api.Requests;

namespace Millrace.Edge.Jobs;

/// <summary>Lists a tenant's jobs, newest first, by scanning object keys.</summary>
internal sealed class JobList(IObjectStore store, JobViewReader views)
{
    /// <summary>The maximum number of jobs that are read concurrently.</summary>
    private const int ReadsMax = 8;

    /// <summary>
    /// The maximum number of objects to scan per requested job. A job has up to 4 objects, plus 16 for each attempt.
    /// </summary>
    private const int ScanMax = 64;

    // A job's ID is created shortly before the job is accepted.
    private static readonly TimeSpan AcceptanceDelayMax = TimeSpan.FromMinutes(1);

    /// <summary>Reads a page of jobs.</summary>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<JobPage> ReadAsync(
        string tenant, PageRequest page, TimeRange period, CancellationToken cancellationToken)
    {
        var (ids, next) = await ScanAsync(tenant, page.After, page.Limit, period, cancellationToken);
        var found = new JobView?[ids.Count];
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = ReadsMax, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, ids.Count, parallel, async (number, cancelled) =>
            found[number] = await views.FindAsync(tenant, ids[number], cancelled));
        return new JobPage([.. found.OfType<JobView>().Where(job => period.Contains(job.Record.AcceptedAt))], next);
    }

    private async Task<(List<Guid> Ids, string? Next)> ScanAsync(
        string tenant, string? cursor, int limit, TimeRange period, CancellationToken cancellationToken)
    {
        var ids = new List<Guid>();
        var folder = JobKeys.GetJobsPrefix(tenant);
        var after = cursor is null ? period.GetStart(folder) : JobKeys.GetKeyAfter(folder, cursor);
        var walked = 0;
        await foreach (var head in store.ListAsync(folder, after, cancellationToken))
        {
            if (JobObject.Parse(head.Key) is not { } known) continue;
            if (period.IsAfter(known.Id, AcceptanceDelayMax)) break;
            if (known.Part == JobPart.Record)
            {
                if (ids.Count == limit) return (ids, JobKeys.EncodeId(ids[^1]));
                ids.Add(known.Id);
            }
            // Do not end the page at a job's claim object. The job's record sorts after the claim, so the next page
            // would skip the job.
            if (++walked >= limit * ScanMax && known.Part != JobPart.Claim) return (ids, JobKeys.EncodeId(known.Id));
        }
        return (ids, null);
    }
}

/// <summary>A page of a tenant's jobs, newest first.</summary>
/// <param name="Next">The cursor for the next page, or null if this is the last page.</param>
internal sealed record JobPage(IReadOnlyList<JobView> Jobs, string? Next);
