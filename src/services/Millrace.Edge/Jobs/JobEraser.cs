using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Core.Webhooks;
using Millrace.Originals;

namespace Millrace.Edge.Jobs;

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
    /// <returns>False if a worker may still store results, so that the call must be repeated.</returns>
    public async Task<bool> TryEraseAsync(string tenant, Guid id, CancellationToken cancellationToken)
    {
        var record = await objects.GetRecordAsync(tenant, id, cancellationToken);
        if (record is not null)
        {
            // Without its source, a job that is retried ends at once.
            var outcome = await TryFinishAsync(record, cancellationToken);
            await store.DeleteAsync(record.Source.Key, cancellationToken);
            if (outcome is null) return false;
            await DeleteImagesAsync(record, outcome, cancellationToken);
        }

        // The listing finds the results of interrupted attempts, and the source of an interrupted submission.
        var parts = await ListAsync(tenant, id, cancellationToken);
        foreach (var image in parts.Where(part => part.Part is JobPart.Source or JobPart.Watermark or JobPart.Result))
            await store.DeleteAsync(image.Key, cancellationToken);
        await objects.MarkClosedAsync(tenant, id, cancellationToken);
        await store.DeleteAsync(WebhookKeys.GetDeliveryKey(tenant, id), cancellationToken);
        await store.DeleteAsync(JobKeys.Record(tenant, id), cancellationToken);
        return true;
    }

    /// <summary>Returns whether a job has any object.</summary>
    public async Task<bool> ExistsAsync(string tenant, Guid id, CancellationToken cancellationToken) =>
        await store.HeadAsync(JobKeys.Record(tenant, id), cancellationToken) is not null
        || (await ListAsync(tenant, id, cancellationToken)).Count > 0;

    /// <summary>
    /// Returns whether an original that a stored job uses is gone from its path. An erasure removes originals before it
    /// searches for jobs, so either this check or that search finds a job that is submitted at the same time.
    /// </summary>
    public async Task<bool> HasLostAnOriginalAsync(JobDraft job, CancellationToken cancellationToken)
    {
        if (originals is null) return false;
        foreach (var path in job.WatermarkPaths.Append(OriginalPath.FromSource(job.SourceName ?? "")).OfType<string>())
        {
            var found = await Task.WhenAll(
                originals.All.Select(library => library.ResolveAsync(job.Tenant, path, cancellationToken)));
            if (found.All(original => original is null)) return true;
        }
        return false;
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
