using Millrace.Core.Objects;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Checks whether the connected workers use the object store in which this edge stores durable jobs. A worker with a
/// different store, or none, cannot complete those jobs.
/// </summary>
/// <param name="mine">The identity of this edge's store.</param>
/// <param name="workers">
/// Returns the store identity that each connected worker reported, or null for an older build.
/// </param>
internal sealed class WorkerStores(StoreIdentity mine, Func<IReadOnlyList<string?>> workers)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The error for new durable jobs if every connected worker uses a different store, because the jobs would never
    /// run. Null if no workers are connected or at least one may use this store.
    /// </summary>
    public Problem? MismatchError
    {
        get
        {
            var reported = workers();
            return reported.Count > 0 && reported.All(IsMismatch)
                ? Problem.Create(
                    ProblemKinds.StoreUnavailable, "No connected worker uses this server's object store.") with
                {
                    RetryAfter = Retry,
                }
                : null;
        }
    }

    /// <summary>Returns whether a worker is known to have a different store or no store.</summary>
    public bool IsMismatch(string? reported)
    {
        if (reported is null or StoreIdentity.Unread || mine.Text == StoreIdentity.Unread) return false;

        // The store gets a new ID if a process starts after the ID's object was deleted.
        return reported != mine.Text && reported != mine.Latest;
    }

    /// <summary>
    /// The result of the comparison, as reported by <c>/v1/service</c> and the <c>doctor</c> command.
    /// </summary>
    public string State
    {
        get
        {
            var reported = workers();
            if (reported.Count == 0) return "none";
            if (reported.Any(IsMismatch)) return "differs";
            if (mine.Text == StoreIdentity.Unread) return "unverified";
            return reported.Any(one => one is null or StoreIdentity.Unread) ? "unverified" : "same";
        }
    }
}
