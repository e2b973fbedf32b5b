using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats.Video;
using Millrace.Originals;

namespace Millrace.Edge.Preparation;

/// <summary>
/// Puts the results of an original's image URLs into the cache: plan the conversions, submit jobs for those that are
/// not cached, wait, and copy their results. It keeps no state, so any edge can repeat it after a crash. Thread-safe.
/// </summary>
internal sealed class Preparer(
    OriginalLibraries libraries, PreparedUrls urls, WatermarkResolver watermarks, ImageSources sources,
    ResultFactory results, ImageCache cache, PreparationJobs jobs, PreparedCache prepared) : IDisposable
{
    private const int SourcesInMemoryMax = 4;

    private static readonly Problem Replaced = new(
        OriginalProblems.NotFound, "The original was replaced, moved or deleted before its sizes were prepared.");

    private readonly SemaphoreSlim _sourceSlots = new(SourcesInMemoryMax);

    /// <exception cref="IOException">The object store failed.</exception>
    public async Task<PreparationResult> PrepareAsync(PreparationOrder order, CancellationToken cancellationToken)
    {
        if (await FindAsync(order, cancellationToken) is not { } original)
            return PreparationResult.Failed(order.Entries, Replaced);
        var plan = new PreparationPlan(order.Entries);
        var requests = await CreateRequestsAsync(order, original, plan, cancellationToken);
        if (requests.Count == 0) return plan.ToResult(0);
        var submitted = await SubmitAsync(order, plan, requests, cancellationToken);
        if (order.IsDryRun) return plan.ToResult(submitted.Conversions);
        await jobs.WaitAsync(submitted.Jobs, order.Wait, cancellationToken);

        // The purge of an erased original may not have reached this edge yet.
        if (await FindAsync(order, cancellationToken) is null) return PreparationResult.Failed(order.Entries, Replaced);
        foreach (var job in submitted.Jobs) await prepared.CopyResultsAsync(job, plan, cancellationToken);
        return plan.ToResult(submitted.Conversions);
    }

    public void Dispose() => _sourceSlots.Dispose();

    private async Task<ResolvedOriginal?> FindAsync(PreparationOrder order, CancellationToken cancellationToken)
    {
        var found = await libraries.Open(order.Caller).FindAsync(order.Path, cancellationToken);
        return found?.Stored.Version == order.Version ? new(found.Library, order.Caller.Tenant, found.Stored) : null;
    }

    private async Task<List<EntryRequest>> CreateRequestsAsync(
        PreparationOrder order, ResolvedOriginal original, PreparationPlan plan, CancellationToken cancellationToken)
    {
        List<EntryRequest> requests = [];
        foreach (var entry in order.Entries.Distinct())
        {
            var resolved = await ResolveAsync(order, original, entry, cancellationToken);
            if (!resolved.IsSuccess)
            {
                plan.Reject(entry, resolved.Error);
                continue;
            }
            foreach (var request in urls.Negotiate(resolved.Value))
                requests.Add(new(entry, request, cache.Begin(CacheKey.Compute(request), request.GetLabels())));
        }
        return requests;
    }

    private async Task<Result<ImageRequest, Problem>> ResolveAsync(
        PreparationOrder order, ResolvedOriginal original, string entry, CancellationToken cancellationToken)
    {
        var parsed = urls.Parse(order.Caller, order.Path, entry);
        if (!parsed.IsSuccess) return parsed;
        var request = parsed.Value with { Original = original };
        if (original.Stored.FocalPoint is { } point) request = request with { Url = request.Url.WithFocalPoint(point) };
        return await watermarks.ResolveAsync(request, cancellationToken);
    }

    private async Task<SubmittedJobs> SubmitAsync(
        PreparationOrder order, PreparationPlan plan, List<EntryRequest> requests, CancellationToken cancellationToken)
    {
        await _sourceSlots.WaitAsync(cancellationToken);
        try
        {
            using var download = await DownloadAsync(requests, cancellationToken);
            if (download.Result is not SourceFetchResult.Fetched fetched)
            {
                var problem = Describe((SourceFetchResult.Failed)download.Result);
                requests.ForEach(each => plan.Reject(each.Entry, problem));
                return SubmittedJobs.None;
            }
            requests.ForEach(each => AddVariant(plan, each, fetched));
            await prepared.UseCachedAsync(plan, order.IsDryRun, cancellationToken);
            return await jobs.SubmitAsync(order, plan, fetched.Upload, cancellationToken);
        }
        finally
        {
            _sourceSlots.Release();
        }
    }

    private Task<SourceDownload> DownloadAsync(List<EntryRequest> requests, CancellationToken cancellationToken)
    {
        var first = requests[0].Request;
        var stills = requests.Select(each => each.Request.Still).OfType<VideoStill>().Distinct().ToList();
        return SourceDownload.FetchAsync(
            sources, first.Source, first.Owner.Limits, read => read with { Stills = stills }, cancellationToken);
    }

    private static Problem Describe(SourceFetchResult.Failed failed) => failed.Kind == SourceFailure.Unavailable
        ? failed.Problem with { RetryAfter = PreparationJobs.RetryDelay }
        : failed.Problem;

    private void AddVariant(PreparationPlan plan, EntryRequest each, SourceFetchResult.Fetched fetched)
    {
        var request = each.Request;
        var header = ImageProcessor.ReadHeader(fetched.Upload.Source.Span);
        if (ImageProcessor.Check(request, fetched, header) is { } problem)
        {
            plan.Reject(each.Entry, problem);
            return;
        }
        if (ResultFactory.IsPassthrough(request, header)) return;
        plan.Source = new(fetched.Version, fetched.Identity, header!);
        var etag = results.Describe(request, fetched.Version, fetched.Identity, header, sourceBytes: 0).ETag;
        plan.Add(each.Entry, new(request.ResolveTransform(header!).ToString(), etag, request.Watermarks), each.Lease);
    }

    private sealed record EntryRequest(string Entry, ImageRequest Request, CacheLease Lease);
}
