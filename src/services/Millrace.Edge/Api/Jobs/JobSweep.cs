using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Retries;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// A background service that deletes expired objects and fails jobs that no worker has finished. Every edge sweeps at
/// randomized intervals, which is safe because the actions are idempotent. Each sweep examines a limited number of
/// objects of each kind. If objects remain, the next sweep starts almost immediately and resumes from the same
/// position.
/// </summary>
internal sealed partial class JobSweep(
    IObjectStore store, JobExpiry expiry, IOptions<JobsOptions> options, TimeProvider time, ILogger<JobSweep> log)
    : BackgroundService
{
    // The pause before resuming an incomplete sweep.
    private static readonly TimeSpan ResumeDelay = TimeSpan.FromMilliseconds(100);

    private readonly JobsOptions _options = options.Value;
    private readonly Jitter _jitter = new(new Random(Guid.CreateVersion7(time.GetUtcNow()).GetHashCode()));
    private readonly SweepCursor _jobs = new(store, JobKeys.Jobs);
    private readonly SweptRangeIndex _seen = new();
    private readonly OldObjectSweep _others = new(store, options.Value, time);

    /// <summary>Runs one sweep. Must not be called concurrently.</summary>
    /// <returns>True if the sweep reached the end of all objects.</returns>
    /// <exception cref="IOException">An object store operation failed. Completed work is not undone.</exception>
    public async Task<bool> SweepAsync(CancellationToken cancellationToken)
    {
        var areJobsDone = await SweepJobsAsync(cancellationToken);
        return await _others.SweepAsync(cancellationToken) && areJobsDone;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            for (var isDone = true; !stoppingToken.IsCancellationRequested;)
            {
                var pause = isDone ? _jitter.Around(_options.SweepInterval) : ResumeDelay;
                await Task.Delay(pause, time, stoppingToken);
                isDone = await TrySweepAsync(stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is shutting down.
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "This is the top-level loop, and the next sweep retries.")]
    private async Task<bool> TrySweepAsync(CancellationToken stopping)
    {
        try
        {
            return await SweepAsync(stopping);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            LogBroken(exception);
            return true;
        }
    }

    private async Task<bool> SweepJobsAsync(CancellationToken cancellationToken)
    {
        var left = _options.SweepObjectsMax;
        while (left > 0)
        {
            if (!await _jobs.EnterAsync(time.GetUtcNow() - _options.KeepMin, cancellationToken)) return true;
            left -= 1 + await SweepRangeAsync(Math.Min(left, SweptRangeIndex.RangeObjects), cancellationToken);
        }
        return false;
    }

    /// <returns>The number of objects examined.</returns>
    private async Task<int> SweepRangeAsync(int objectsMax, CancellationToken cancellationToken)
    {
        var from = _seen.SkipNotDue(_jobs.Position!.Value, time.GetUtcNow());
        var (jobs, to) = from.CompareTo(_jobs.End) < 0
            ? await ReadAsync(from, objectsMax, cancellationToken)
            : ([], _jobs.End);
        if (from.CompareTo(to) < 0) _seen.Record(await SweepAsync(jobs, from, to, cancellationToken));
        _jobs.AdvancePast(to);
        return jobs.Sum(job => job.Count);
    }

    // Lists objects grouped by job, without splitting a job. Stops at a key range that is known to need no cleanup yet.
    private async Task<(List<List<JobObject>> Jobs, ObjectKey To)> ReadAsync(
        ObjectKey from, int objectsMax, CancellationToken cancellationToken)
    {
        var jobs = new List<List<JobObject>>();
        var (count, now) = (0, time.GetUtcNow());
        await foreach (var head in store.ListAsync(_jobs.DirectoryPrefix, from, cancellationToken))
        {
            if (JobObject.Parse(head.Key) is not { } part) continue;
            if (jobs.Count == 0 || jobs[^1][0].Id != part.Id)
            {
                if (_seen.FindNotDueRangeStart(head.Key, now) is { } known) return (jobs, known);
                if (count >= objectsMax)
                    return (jobs, JobKeys.GetKeyAfter(_jobs.DirectoryPrefix, JobKeys.EncodeId(jobs[^1][0].Id)));
                jobs.Add([]);
            }
            jobs[^1].Add(part);
            count++;
        }
        return (jobs, _jobs.End);
    }

    private async Task<SweptRange> SweepAsync(
        List<List<JobObject>> jobs, ObjectKey from, ObjectKey to, CancellationToken cancellationToken)
    {
        var swept = new SweptJob[jobs.Count];
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = _options.SweepCallsMax,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, jobs.Count, parallel, async (number, cancelled) =>
            swept[number] = await expiry.SweepAsync(jobs[number], cancelled));
        return new SweptRange(
            from, to, swept.Sum(job => job.Objects),
            swept.Select(job => job.QuietUntil).DefaultIfEmpty(DateTimeOffset.MaxValue).Min());
    }

    [LoggerMessage(3056, LogLevel.Warning,
        "The periodic cleanup of expired jobs failed and will resume at the next interval.")]
    private partial void LogBroken(Exception exception);
}
