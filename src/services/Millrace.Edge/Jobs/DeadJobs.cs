using Millrace.Core.Jobs;
using Millrace.Core.Objects;

namespace Millrace.Edge.Jobs;

/// <summary>Lists abandoned jobs for operators.</summary>
internal sealed class DeadJobs(IObjectStore store, JobRepository objects)
{
    /// <summary>Returns up to <paramref name="limit"/> abandoned jobs, newest first.</summary>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<IReadOnlyList<DeadJob>> ListAsync(int limit, CancellationToken cancellationToken)
    {
        var dead = new List<DeadJob>();
        await foreach (var head in store.ListAsync(JobKeys.Dead, after: null, cancellationToken))
        {
            if (dead.Count == limit) break;
            if (await objects.GetDeadJobAsync(head.Key, cancellationToken) is { } one) dead.Add(one);
        }
        return dead;
    }
}
