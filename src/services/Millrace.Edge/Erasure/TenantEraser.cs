using Microsoft.Extensions.Logging;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Jobs;
using Millrace.Edge.Tasks;
using Millrace.Edge.UploadEvents;
using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>
/// Deletes everything but the usage of a tenant from the region's stores. The task exists only if management has
/// confirmed the tenant's erasure.
/// </summary>
internal sealed partial class TenantEraser(
    IObjectStore store, OriginalLibraries libraries, JobEraser jobs, UploadEventEraser events, ImageCache cache,
    TimeProvider time, ILogger<TenantEraser> log) : SingleTaskHandler(TaskKinds.TenantErasure, runsMax: 4)
{
    private const int ConcurrencyMax = 16;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    protected override async Task<DurableTask?> RunAsync(DurableTask task, CancellationToken cancellationToken)
    {
        using var reserve = DiskReserve.Allow();
        var tenant = task.Tenant;
        var isDone = await TryEraseJobsAsync(tenant, cancellationToken);
        foreach (var prefix in UploadEventEraser.GetPrefixes(tenant))
            await ForEachAsync(prefix, key => events.EraseAsync(tenant, key, cancellationToken), cancellationToken);
        string[] prefixes =
        [
            JobKeys.GetUploadsPrefix(tenant), JobKeys.GetIdempotencyPrefix(tenant),
            WebhookKeys.GetEndpointsPrefix(tenant), ErasureRecords.GetPrefix(tenant),
        ];
        foreach (var prefix in prefixes)
            await ForEachAsync(prefix, key => store.DeleteAsync(key, cancellationToken), cancellationToken);
        foreach (var library in libraries.All)
        {
            await library.Unfinished.DeleteAsync(tenant, _ => true, cancellationToken);
            await library.Sweep.EraseAsync(tenant, cancellationToken);
        }

        // Every edge purges its own disk, but none may have an entry that leads it to the shared cache.
        isDone &= await cache.PurgeAsync(tenant, source: null, tag: null) is not null;
        if (!isDone || !await store.TryScrubAsync(cancellationToken))
            return task with { DueAt = time.GetUtcNow() + RetryDelay };
        LogErased(tenant);
        return null;
    }

    private async Task<bool> TryEraseJobsAsync(string tenant, CancellationToken cancellationToken)
    {
        var isDone = true;
        await ForEachAsync(JobKeys.GetJobsPrefix(tenant), async key =>
        {
            if (JobObject.Parse(key) is not { Part: not (JobPart.Claim or JobPart.Outcome) } part) return;
            if (!await jobs.TryEraseAsync(tenant, part.Id, cancellationToken)) isDone = false;
        }, cancellationToken);
        return isDone;
    }

    private Task ForEachAsync(string prefix, Func<ObjectKey, Task> act, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            store.ListAsync(prefix, after: null, cancellationToken),
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken },
            async (head, _) => await act(head.Key));

    [LoggerMessage(3162, LogLevel.Information, "Erased the stored data of the deleted tenant {Tenant}")]
    private partial void LogErased(string tenant);
}
