using System.Security.Cryptography;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Jobs;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Preparation;

/// <summary>Fills the cache entries of a preparation, and gives each variant its outcome. Thread-safe.</summary>
internal sealed class PreparedCache(ImageCache cache, IObjectStore store, JobViewReader views, ResultFactory results)
{
    private static readonly Problem Unfinished =
        new(ProblemKinds.JobNotFinished, "No worker has finished the conversion.")
        {
            RetryAfter = PreparationJobs.RetryDelay,
        };

    private static readonly Problem Purged =
        Unfinished with { Detail = "The cache was purged during the conversion." };

    private static readonly Problem NotCached = new(
        ProblemKinds.StoreFull, "The result was not cached, because it is too large or the cache's disk is full.");

    private static readonly Problem Lost = new(ProblemKinds.ResultNotFound, "The job's result is missing or damaged.");

    /// <summary>Completes the variants whose result is already in one of their cache entries.</summary>
    public async Task UseCachedAsync(PreparationPlan plan, bool isDryRun, CancellationToken cancellationToken)
    {
        foreach (var variant in plan.Missing)
        {
            using var entry = await FindAsync(variant);
            if (entry is null) continue;
            variant.Outcome = isDryRun ? entry.Image.Format.Name() : await FillAsync(variant, entry, cancellationToken);
        }
    }

    /// <summary>Completes the variants that a job converts.</summary>
    public async Task CopyResultsAsync(JobRecord job, PreparationPlan plan, CancellationToken cancellationToken)
    {
        var view = await views.GetAsync(job, cancellationToken);
        foreach (var variant in plan.Missing)
        {
            if (job.Transforms.FirstOrDefault(each => each.Transform == variant.Transform) is not { } transform)
                continue;
            var made = GetResult(view, transform.Name);
            variant.Outcome = made.IsSuccess
                ? await CopyAsync(job, made.Value, variant, plan.Source!, cancellationToken)
                : made.Error;
        }

        // Preparing a whole library would otherwise double its size until the jobs expire.
        if (view.Outcome is not null) await store.DeleteAsync(job.Source.Key, cancellationToken);
    }

    private static Result<JobResult, Problem> GetResult(JobView view, string name)
    {
        if (view.State == JobState.Cancelled) return Problem.Create(ProblemKinds.JobCancelled);
        if (view.Outcome?.Transforms.Single(each => each.Name == name) is not { } outcome) return Unfinished;
        return outcome.Result is { } result ? result : JobResponse.ToProblem(outcome.Failure!, view);
    }

    private async Task<CacheEntry?> FindAsync(Variant variant)
    {
        foreach (var lease in variant.Leases)
        {
            var entry = await cache.FindAsync(lease);
            if (entry?.Build == results.Build) return entry;
            entry?.Dispose();
        }
        return null;
    }

    private async Task<Result<string, Problem>> CopyAsync(
        JobRecord job, JobResult result, Variant variant, KnownSource source, CancellationToken cancellationToken)
    {
        if (await ReadAsync(result, cancellationToken) is not { } bytes) return Lost;

        // Image URLs do not cache the readable part of a damaged file.
        if (result.IsDamaged) return Problem.Create(ProblemKinds.Damaged);
        var image = new ConvertedImage(
            bytes, result.Format, result.Width, result.Height, result.Frames, source.Header, release: null)
        {
            Warnings = result.Warnings,
        };
        using var entry = new CacheEntry(
            image, ResultETag.WithContent(variant.ETag, bytes), job.Source.Bytes, source, results.Build);
        return await FillAsync(variant, entry, cancellationToken);
    }

    private async Task<byte[]?> ReadAsync(JobResult result, CancellationToken cancellationToken)
    {
        await using var stored = await store.GetAsync(result.Key, range: null, cancellationToken);
        if (stored?.Head.Length != result.Bytes) return null;
        var bytes = new byte[result.Bytes];
        await stored.Content.ReadExactlyAsync(bytes, cancellationToken);
        return Convert.ToHexStringLower(SHA256.HashData(bytes)) == result.ContentHash ? bytes : null;
    }

    private async Task<Result<string, Problem>> FillAsync(
        Variant variant, CacheEntry entry, CancellationToken cancellationToken)
    {
        foreach (var lease in variant.Leases)
        {
            if (!await cache.StoreAsync(lease, entry, cancellationToken)) return lease.IsRevoked ? Purged : NotCached;
        }
        return entry.Image.Format.Name();
    }
}
