using Millrace.Core.Jobs;
using Millrace.Core.Objects;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Deletes what is old and belongs to no job: uploads, idempotency keys, and what operators were told of jobs that were
/// given up.
/// </summary>
internal sealed class OldObjectSweep(IObjectStore store, JobsOptions options, TimeProvider time)
{
    // Their keys do not tell their age, so that all are listed each time.
    private static readonly TimeSpan EntriesInterval = IdempotencyEntry.Lifetime / 24;

    private readonly SweepWalk _uploads = new(store, JobKeys.Uploads);
    private readonly SweepLimits _limits = new(options.SweepObjectsMax, options.SweepCallsMax);
    private ObjectKey? _entriesDone;
    private DateTimeOffset _entriesAt;

    /// <summary>Sweeps once; one at a time.</summary>
    /// <returns>Whether it came to the end of everything.</returns>
    /// <exception cref="IOException">The store cannot; what was done is done.</exception>
    public async Task<bool> SweepAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var areUploadsDone = await _uploads.DeleteAsync(now - options.UploadKeep, _limits, cancellationToken);
        var areEntriesDone = await SweepEntriesAsync(now, cancellationToken);
        var dead = ObjectKey.Of(JobKeys.Dead + JobKeys.IdAt(now - options.OrphanAge - options.RecordKeep));
        return await store.DeleteAsync(JobKeys.Dead, dead, _ => true, _limits, cancellationToken) is null
            && areUploadsDone && areEntriesDone;
    }

    private async Task<bool> SweepEntriesAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (_entriesDone is null)
        {
            // A clock that was set back is no reason to wait.
            if ((now - _entriesAt).Duration() < EntriesInterval) return true;
            _entriesAt = now;
        }
        _entriesDone = await store.DeleteAsync(
            JobKeys.Idempotency, _entriesDone, head => head.ModifiedAt < now - IdempotencyEntry.Lifetime, _limits,
            cancellationToken);
        return _entriesDone is null;
    }
}
