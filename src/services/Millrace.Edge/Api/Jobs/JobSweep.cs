using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Retries;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Deletes what has expired, and ends what nobody has ended. Every edge sweeps, at times of chance: what one has done,
/// another finds done. A sweep looks at so many objects of each kind and no more; when that was not all, the next
/// follows at once and goes on where it ended.
/// </summary>
internal sealed partial class JobSweep(
    IObjectStore store, JobExpiry expiry, IOptions<JobsOptions> options, TimeProvider time, ILogger<JobSweep> log)
    : BackgroundService
{
    // Between two sweeps of which the first did not come to the end.
    private static readonly TimeSpan Breath = TimeSpan.FromMilliseconds(100);

    private readonly JobsOptions _options = options.Value;
    private readonly Jitter _jitter = new(new Random(Guid.CreateVersion7(time.GetUtcNow()).GetHashCode()));
    private readonly SweepWalk _jobs = new(store, JobKeys.Jobs);
    private readonly SeenJobs _seen = new();
    private readonly OldObjectSweep _others = new(store, options.Value, time);

    /// <summary>Sweeps once; one at a time.</summary>
    /// <returns>Whether it came to the end of everything.</returns>
    /// <exception cref="IOException">The store cannot; what was done is done.</exception>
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
                var pause = isDone ? _jitter.Around(_options.SweepInterval) : Breath;
                await Task.Delay(pause, time, stoppingToken);
                isDone = await TrySweepAsync(stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host stops.
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "The role's outermost loop: the next sweep tries again.")]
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
            left -= 1 + await SweepRangeAsync(Math.Min(left, SeenJobs.RangeObjects), cancellationToken);
        }
        return false;
    }

    /// <returns>Objects that were looked at.</returns>
    private async Task<int> SweepRangeAsync(int objectsMax, CancellationToken cancellationToken)
    {
        var from = _seen.Leap(_jobs.At!.Value, time.GetUtcNow());
        var (jobs, to) = from.CompareTo(_jobs.End) < 0
            ? await ReadAsync(from, objectsMax, cancellationToken)
            : ([], _jobs.End);
        if (from.CompareTo(to) < 0) _seen.Note(await SweepAsync(jobs, from, to, cancellationToken));
        _jobs.GoOn(to);
        return jobs.Sum(job => job.Count);
    }

    // Whole jobs, up to what is known to want nothing yet.
    private async Task<(List<List<JobObject>> Jobs, ObjectKey To)> ReadAsync(
        ObjectKey from, int objectsMax, CancellationToken cancellationToken)
    {
        var jobs = new List<List<JobObject>>();
        var (count, now) = (0, time.GetUtcNow());
        await foreach (var head in store.ListAsync(_jobs.Folder, from, cancellationToken))
        {
            if (JobObject.Read(head.Key) is not { } part) continue;
            if (jobs.Count == 0 || jobs[^1][0].Id != part.Id)
            {
                if (_seen.QuietFrom(head.Key, now) is { } known) return (jobs, known);
                if (count >= objectsMax) return (jobs, JobKeys.Behind(_jobs.Folder, JobKeys.Id(jobs[^1][0].Id)));
                jobs.Add([]);
            }
            jobs[^1].Add(part);
            count++;
        }
        return (jobs, _jobs.End);
    }

    private async Task<SeenRange> SweepAsync(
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
        return new SeenRange(
            from, to, swept.Sum(job => job.Objects),
            swept.Select(job => job.QuietUntil).DefaultIfEmpty(DateTimeOffset.MaxValue).Min());
    }

    [LoggerMessage(3056, LogLevel.Warning, "A sweep of expired jobs broke off; the next goes on.")]
    private partial void LogBroken(Exception exception);
}
