using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Core.Webhooks;
using Millrace.Originals;

namespace Millrace.Edge.Jobs;

/// <summary>The result of erasing a job.</summary>
internal enum JobErasure
{
    Erased,

    /// <summary>A worker may still store results, so the erasure must be repeated.</summary>
    Running,

    /// <summary>The tenant has no such job.</summary>
    Unknown,
}

/// <summary>
/// Deletes a job's images, record and webhook delivery. The claim and the outcome stay until the sweep, because they
/// make a late worker discard its results. Methods throw <see cref="ObjectStoreException"/> if the store fails.
/// </summary>
/// <param name="originals">The stored originals, or null if the edge has none.</param>
internal sealed class JobEraser(
    IObjectStore store, JobRepository objects, TimeProvider time, OriginalLibraries? originals = null)
{
    private const string UploadScheme = "upload:";

    // A worker that takes longer finds the outcome that the erasure stores.
    private static readonly TimeSpan AttemptDuration = TimeSpan.FromMinutes(10);

    /// <summary>Erases a job. The record is deleted last, so that a repetition after a crash finds the job.</summary>
    public async Task<JobErasure> EraseAsync(string tenant, Guid id, CancellationToken cancellationToken)
    {
        var record = await objects.GetRecordAsync(tenant, id, cancellationToken);
        if (record is not null)
        {
            // Without its source, a job that is retried ends at once.
            var outcome = await TryFinishAsync(record, cancellationToken);
            await store.DeleteAsync(record.Source.Key, cancellationToken);
            if (outcome is null) return JobErasure.Running;
            await DeleteImagesAsync(record, outcome, cancellationToken);
        }

        // The listing finds the results of interrupted attempts, and the source of an interrupted submission.
        var parts = await ListAsync(tenant, id, cancellationToken);
        if (record is null && parts.Count == 0) return JobErasure.Unknown;
        foreach (var image in parts.Where(part => part.Part is JobPart.Source or JobPart.Watermark or JobPart.Result))
            await store.DeleteAsync(image.Key, cancellationToken);
        await objects.MarkClosedAsync(tenant, id, cancellationToken);
        await store.DeleteAsync(WebhookKeys.GetDeliveryKey(tenant, id), cancellationToken);
        await store.DeleteAsync(JobKeys.Record(tenant, id), cancellationToken);
        return JobErasure.Erased;
    }

    /// <summary>
    /// Returns whether the original that a stored job names has been erased. An erasure removes the original before it
    /// searches for jobs, so either this check or that search finds a job that is submitted at the same time.
    /// </summary>
    public async Task<bool> IsSourceErasedAsync(JobRecord record, CancellationToken cancellationToken)
    {
        if (originals is null || OriginalPath.FromSource(record.SourceName ?? "") is not { } path) return false;
        foreach (var library in originals.All)
        {
            if (await library.ResolveAsync(record.Tenant, path, cancellationToken) is not null) return false;
        }

        // Every erasure marks the region's own library.
        return await originals.All[0].ErasureMarks.ReadStampAsync(record.Tenant, path, cancellationToken) != "";
    }

    // Returns the outcome, after canceling the job if necessary, or null while a worker has the job.
    private async Task<JobOutcome?> TryFinishAsync(JobRecord record, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var mine = new JobClaim(record.Id, JobClaimant.Caller, "caller", now, 0);
        var held = await objects.ClaimAsync(record.Tenant, mine, cancellationToken);
        if (held.MayBeRunning(now, AttemptDuration))
            return await objects.GetOutcomeAsync(record.Tenant, record.Id, cancellationToken);
        var canceled = JobOutcome.Cancelled(record.Tenant, record.Id, Guid.CreateVersion7(now), now);
        return await objects.FinishAsync(canceled, cancellationToken);
    }

    // These are deleted by key, because a listing can omit objects.
    private async Task DeleteImagesAsync(JobRecord record, JobOutcome outcome, CancellationToken cancellationToken)
    {
        var results = outcome.Transforms.Select(transform => transform.Result).OfType<JobResult>().ToList();
        foreach (var result in results) await store.DeleteAsync(result.Key, cancellationToken);
        if (record.Watermark is { } watermark) await store.DeleteAsync(watermark.Key, cancellationToken);
        if (FindUpload(record) is { } upload) await store.DeleteAsync(upload, cancellationToken);
        HashSet<string> hashes = [record.Source.ContentHash, .. results.Select(result => result.ContentHash)];
        foreach (var prefix in new[] { JobKeys.GetJobsPrefix(record.Tenant), JobKeys.GetUploadsPrefix(record.Tenant) })
            await store.DeleteUnlistedAsync(prefix, hashes, cancellationToken);
    }

    private static ObjectKey? FindUpload(JobRecord record)
    {
        if (record.SourceName?.StartsWith(UploadScheme, StringComparison.Ordinal) != true) return null;
        return JobKeys.Upload(record.Tenant, Guid.Parse(record.SourceName.AsSpan(UploadScheme.Length)));
    }

    private async Task<List<JobObject>> ListAsync(string tenant, Guid id, CancellationToken cancellationToken)
    {
        var prefix = JobKeys.GetJobsPrefix(tenant);
        var start = ObjectKey.Parse(prefix + JobKeys.EncodeId(id));
        return await store.ListAsync(prefix, start, cancellationToken)
            .Select(head => JobObject.Parse(head.Key)).Where(part => part is not null).Select(part => part!.Value)
            .TakeWhile(part => part.Id == id).ToListAsync(cancellationToken);
    }
}
