using Millrace.Core.Objects;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Whether the workers of the region have the object store in which this edge puts durable jobs: one that has another,
/// or none, never ends them.
/// </summary>
/// <param name="mine">This edge's.</param>
/// <param name="workers">What each worker with a session has said of its own; null of an older build.</param>
internal sealed class WorkerStores(StoreIdentity mine, Func<IReadOnlyList<string?>> workers)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Why no durable job is accepted now: all workers that are here have another store, so it would wait for nobody.
    /// Null while one may end it, or none is here.
    /// </summary>
    public Problem? Refusal
    {
        get
        {
            var told = workers();
            return told.Count > 0 && told.All(IsOther)
                ? Problem.Of(ProblemKinds.StoreUnavailable, "No worker here has the object store of this server.") with
                {
                    RetryAfter = Retry,
                }
                : null;
        }
    }

    /// <summary>Whether a worker's store is known to be another, or none.</summary>
    public bool IsOther(string? told) =>
        told is not (null or StoreIdentity.Unread) && mine.Text != StoreIdentity.Unread && told != mine.Text;

    /// <summary>How it stands, in one word for <c>/v1/service</c> and the doctor.</summary>
    public string State
    {
        get
        {
            var told = workers();
            if (told.Any(IsOther)) return "differs";
            return told.Any(one => one is null or StoreIdentity.Unread) ? "unverified" : "same";
        }
    }
}
