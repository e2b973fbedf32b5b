using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Edge.Jobs.Cleanup;

namespace Millrace.Edge.Jobs.Recovery;

/// <summary>
/// A background service that enqueues jobs and webhooks again if the queue has lost them. A ticket counts as lost if
/// its queue was drained and the job is still open. The edges of a region divide the open jobs among themselves.
/// </summary>
/// <param name="leaseId">A random number that identifies this process.</param>
internal sealed partial class JobRecovery(
    IObjectStore store, ITicketQueue queue, IOptions<JobsOptions> options, TimeProvider time, ILogger<JobRecovery> log,
    ulong leaseId) : BackgroundService
{
    /// <summary>The key prefix of the leases.</summary>
    public const string LeasePrefix = "recoverers/";

    // While no queue drains, a pass can only delete entries, and would read the whole backlog to find them.
    private const int PassesPerFullPass = 10;
    private static readonly TimeSpan LeaseLifetime = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan ObserveInterval = TimeSpan.FromSeconds(1);

    private readonly SweepLease _lease = new(store, leaseId, LeasePrefix, LeaseLifetime, time);
    private long _passes;

    public DrainObserver Drains { get; } = new(queue, time);

    /// <summary>Examines this edge's share of the open jobs. Must not be called concurrently.</summary>
    /// <exception cref="IOException">The object store or the queue failed. Completed work is not undone.</exception>
    public async Task RecoverAsync(CancellationToken cancellationToken)
    {
        var drains = Drains.EndPeriod();
        var isFull = ++_passes % PassesPerFullPass == 0;
        var pass = new RecoveryPass(store, queue, drains, time);
        var batches = store.ListAsync(JobKeys.Open, after: null, cancellationToken)
            .Select(OpenJob.Parse).OfType<OpenJob>()
            .Where(job => isFull || drains.IsAnyDrainedAfter(RecoveryPass.GetDueTime(job)))
            .Chunk(options.Value.SweepCallsMax);
        await foreach (var batch in batches)
        {
            var share = await _lease.RenewAsync(cancellationToken);
            var owned = batch.Where(job => share.Owns(JobKeys.EncodeId(job.Id)));
            var results = await Task.WhenAll(owned.Select(job => pass.ExamineAsync(job, cancellationToken)));
            if (results.Count(isEnqueued => isEnqueued) is > 0 and var tickets) LogRecovered(tickets);
        }
    }

    /// <summary>Observes the queue and runs passes until cancelled.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        await Task.WhenAll(ObserveAsync(stopping), RepeatAsync(stopping));
        await _lease.ReleaseAsync();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    private async Task ObserveAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            Drains.Observe();
            await Task.Delay(ObserveInterval, time, stopping).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "This is the top-level loop, and the next pass retries.")]
    private async Task RepeatAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(options.Value.RecoveryInterval, time, stopping);
                await RecoverAsync(stopping);
            }
            catch (Exception exception)
            {
                if (!stopping.IsCancellationRequested) LogFailed(exception.Message);
            }
        }
    }

    [LoggerMessage(3060, LogLevel.Warning,
        "Enqueued {Count} jobs or webhooks again, because they are unfinished and their queue was empty.")]
    private partial void LogRecovered(int count);

    [LoggerMessage(3061, LogLevel.Warning,
        "The search for jobs that the queue has lost failed and will be repeated: {Reason}")]
    private partial void LogFailed(string reason);
}
