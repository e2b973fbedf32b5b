using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Core.Retries;

namespace Millrace.Edge.Jobs.Cleanup;

/// <summary>
/// A background service that deletes expired objects and fails jobs that no worker has finished. The edges of a region
/// divide this work among themselves. Overlaps are safe because the actions are idempotent. Each sweep examines a
/// limited number of objects of each kind. If objects remain, the next sweep starts almost immediately and resumes from
/// the same position.
/// </summary>
internal sealed partial class JobSweep(
    IObjectStore store, JobExpiry expiry, IOptions<JobsOptions> options, TimeProvider time, ILogger<JobSweep> log)
    : BackgroundService
{
    // The pause before resuming an incomplete sweep.
    private static readonly TimeSpan ResumeDelay = TimeSpan.FromMilliseconds(100);

    private readonly JobsOptions _options = options.Value;
    private readonly Jitter _jitter = new(new Random(Guid.CreateVersion7(time.GetUtcNow()).GetHashCode()));
    private readonly SweepLease _lease =
        new(store, SweepLease.CreateId(), SweepLease.Prefix, SweepLease.Lifetime, time);

    private readonly DueJobSweep _jobs = new(store, expiry, options.Value, time);
    private readonly OldObjectSweep _others = new(store, options.Value, time);

    /// <summary>Runs one sweep. Must not be called concurrently.</summary>
    /// <returns>True if the sweep reached the end of all objects.</returns>
    /// <exception cref="IOException">An object store operation failed. Completed work is not undone.</exception>
    public async Task<bool> SweepAsync(CancellationToken cancellationToken)
    {
        var share = await _lease.RenewAsync(cancellationToken);
        var areJobsDone = await _jobs.SweepAsync(share, cancellationToken);
        return await _others.SweepAsync(share, cancellationToken) && areJobsDone;
    }

    // The loops are separate, so that a long listing of idempotency entries does not delay the deletion of images.
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.WhenAll(RunAsync(_jobs.SweepAsync, stoppingToken), RunAsync(_others.SweepAsync, stoppingToken));
        await _lease.ReleaseAsync();
    }

    [SuppressMessage("Design", "CA1031", Justification = "This is the top-level loop, and the next sweep retries.")]
    private async Task RunAsync(Func<SweepShare, CancellationToken, Task<bool>> sweep, CancellationToken stopping)
    {
        for (var isDone = true; !stopping.IsCancellationRequested;)
        {
            try
            {
                await Task.Delay(isDone ? _jitter.Around(_options.SweepInterval) : ResumeDelay, time, stopping);
                isDone = await sweep(await _lease.RenewAsync(stopping), stopping);
            }
            catch (Exception exception)
            {
                if (!stopping.IsCancellationRequested) LogBroken(exception);
                isDone = true;
            }
        }
    }

    [LoggerMessage(3056, LogLevel.Warning,
        "The periodic cleanup of expired jobs failed and will resume at the next interval.")]
    private partial void LogBroken(Exception exception);
}
