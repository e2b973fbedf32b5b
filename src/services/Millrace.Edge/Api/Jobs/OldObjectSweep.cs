using Millrace.Core.Jobs;
using Millrace.Core.Objects;

namespace Millrace.Edge.Api.Jobs;

/// <summary>Deletes expired uploads, idempotency entries and dead job entries.</summary>
internal sealed class OldObjectSweep(IObjectStore store, JobsOptions options, TimeProvider time)
{
    // Idempotency keys do not encode their age, so each pass must list all entries and runs less often.
    private static readonly TimeSpan EntriesInterval = IdempotencyEntry.Lifetime / 24;

    private readonly SweepCursor _uploads = new(store, JobKeys.Uploads);
    private readonly SweepLimits _limits = new(options.SweepObjectsMax, options.SweepCallsMax);
    private ObjectKey? _entriesDone;
    private DateTimeOffset _entriesAt;

    /// <summary>Runs one sweep. Must not be called concurrently.</summary>
    /// <returns>True if the sweep reached the end of all objects.</returns>
    /// <exception cref="IOException">An object store operation failed. Completed work is not undone.</exception>
    public async Task<bool> SweepAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var areUploadsDone = await _uploads.DeleteAsync(now - options.UploadKeep, _limits, cancellationToken);
        var areEntriesDone = await SweepEntriesAsync(now, cancellationToken);
        var dead = ObjectKey.Parse(JobKeys.Dead + JobKeys.GetIdBoundary(now - options.OrphanAge - options.RecordKeep));
        return await store.DeleteAsync(JobKeys.Dead, dead, _ => true, _limits, cancellationToken) is null
            && areUploadsDone && areEntriesDone;
    }

    private async Task<bool> SweepEntriesAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (_entriesDone is null)
        {
            // The absolute value prevents a backward clock change from delaying the sweep.
            if ((now - _entriesAt).Duration() < EntriesInterval) return true;
            _entriesAt = now;
        }
        _entriesDone = await store.DeleteAsync(
            JobKeys.Idempotency, _entriesDone, head => head.ModifiedAt < now - IdempotencyEntry.Lifetime, _limits,
            cancellationToken);
        return _entriesDone is null;
    }
}
