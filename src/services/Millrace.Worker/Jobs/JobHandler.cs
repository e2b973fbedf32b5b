using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Membership;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Leases;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker.Jobs;

/// <summary>
/// Processes the lease of a durable job: reads the job record from the object store, claims the job, converts the image
/// and stores the single outcome. The ticket is completed only after both the outcome and the webhook ticket are
/// stored. Thread-safe.
/// </summary>
internal sealed partial class JobHandler(
    JobRepository objects, JobImageStore bytes, JobConversion conversion, KernelSlots slots,
    JobFollowUps followUps, LocalWorker self, IUsageRecorder usage, IOptions<JobOptions> options, TimeProvider time,
    Func<Guid> newId, ILogger<JobHandler> logger, StoreConfirmation? store = null) : IDurableJobHandler
{
    private static readonly JobFailure Expired = new(
        ConversionFailure.NotWorkedOn, "The job expired before a worker could finish it.");

    private static readonly TimeSpan RevertAttemptTimeout = TimeSpan.FromSeconds(5);

    // A timed-out job that used the CPU for less than this fraction of HoldTimeout was delayed by other work.
    private const double CpuFractionMin = 0.75;

    private readonly JobOptions _options = options.Value;

    // The limiter reserves one slot for fast work, which jobs cannot use. One slot is added so that HeldMax jobs can
    // run.
    private readonly LaneLimiter _held = new(options.Value.GetHeldMax(slots.KernelCount) + 1);

    private readonly LargeSourceGate _largeSources = new(slots.KernelCount);

    /// <summary>Processes a lease and returns how it should end.</summary>
    /// <param name="lease">A lease from the bulk lane.</param>
    /// <param name="stopping">Requeues the job, unless a kernel is already converting its image.</param>
    public async Task<LeaseResult> ProcessAsync(ILease lease, CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(_options.HoldTimeout, time);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            if (usage.RejectionReason is not null) return followUps.ReleaseWithBackoff(lease.Deliveries);
            using var place = await _held.EnterAsync(Lane.Bulk, wait.Token);
            return await ProcessWithoutKernelSlotAsync(lease, place, timeout.Token, wait.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return LeaseResult.Release(LeaseOutcome.Released, TimeSpan.Zero);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            LogAgain(lease.Ticket.Id, lease.Deliveries, exception);
            // A corrupted job keeps its ticket instead of getting a new one, so that it is eventually dead-lettered.
            var again = exception is ObjectStoreException { Fault: ObjectStoreFault.Broken }
                ? followUps.ReleaseWithBackoff(lease.Deliveries)
                : await followUps.ScheduleRetryAsync(lease, lease.Deliveries, stopping);
            return again with { Outcome = LeaseOutcome.Faulted };
        }
    }

    // A job that is waiting for the object store does not need a kernel, so another ticket can be leased meanwhile.
    private async Task<LeaseResult> ProcessWithoutKernelSlotAsync(
        ILease lease, LanePermit place, CancellationToken hold, CancellationToken wait)
    {
        slots.ExcludeLease();
        try
        {
            return await ProcessJobAsync(lease, place, hold, wait);
        }
        finally
        {
            slots.EndExclusion();
        }
    }

    private async Task<LeaseResult> ProcessJobAsync(
        ILease lease, LanePermit place, CancellationToken hold, CancellationToken wait)
    {
        var (tenant, id) = (lease.Ticket.Tenant, lease.Ticket.Id);
        if (await objects.GetRecordAsync(tenant, id, wait) is not { } record) return DropOrphanedTicket(id);
        var (claim, earlier) = await ClaimAsync(record, wait);

        // If this is the job's first claim, no worker can have stored an outcome, so the lookup is skipped. An outcome
        // stored by a cleanup sweep is detected when this attempt stores its own.
        if (earlier is not null && await objects.GetOutcomeAsync(tenant, id, wait) is { } known)
            return await FinalizeJobAsync(record, known, LeaseOutcome.Taken, hold);
        if (claim.By == JobClaimant.Caller) return await CancelAsync(record, hold);
        if (IsNeedlessHedge(lease, earlier)) return LeaseResult.Complete(LeaseOutcome.Taken);

        // The job has expired, so the client could no longer download its results.
        if (record.HasExpired(time.GetUtcNow()))
            return await FailJobAsync(record, claim with { Starts = claim.Starts - 1 }, Expired, hold);
        if (claim.Starts > _options.StartsMax)
            return await FailJobAsync(record, claim, CreateAttemptsExhaustedFailure(claim), hold);
        var job = new JobAttempt(record, lease.Ticket, newId(), claim, hold)
        {
            SaveClaim = counted => objects.ReplaceAsync(tenant, counted, hold),
            IsCounted = earlier is null,
        };
        return await RunAttemptAsync(lease, job, place, wait);
    }

    // The edge took a job for lost, but a worker has it. If that worker is gone too, the edge sends another ticket.
    private bool IsNeedlessHedge(ILease lease, JobClaim? earlier) =>
        lease is { Ticket.Hedge: true, Deliveries: 1 }
        && earlier?.MayBeRunning(time.GetUtcNow(), _options.HoldTimeout) == true;

    private async Task<LeaseResult> RunAttemptAsync(
        ILease lease, JobAttempt job, LanePermit place, CancellationToken wait)
    {
        try
        {
            using var memory = await _largeSources.EnterAsync(job.Record.Source.Bytes, wait);
            var made = await conversion.ConvertAsync(job, place, wait);
            return made.Failure is { } failure
                ? await HandleServiceFailureAsync(lease, job, failure, wait)
                : await FinishAsync(job, made.Transforms);
        }
        catch (Exception exception) when (IsExpected(exception) && !HasExhaustedTimeLimit(job))
        {
            await RevertAttemptAsync(job);
            throw;
        }
    }

    // A job that exceeds its time limit through its own CPU use consumes an attempt, just like a job that crashes its
    // worker.
    private bool HasExhaustedTimeLimit(JobAttempt job) =>
        job.Hold.IsCancellationRequested && job.CpuTime >= CpuFractionMin * _options.HoldTimeout;

    /// <summary>
    /// Claims a job. If the job was claimed before, the incremented start count is stored only when a kernel receives
    /// the image.
    /// </summary>
    /// <returns>The claim including this start, and the claim that existed before, if any.</returns>
    private async Task<(JobClaim Claim, JobClaim? Earlier)> ClaimAsync(JobRecord record, CancellationToken wait)
    {
        var mine = new JobClaim(record.Id, JobClaimant.Worker, self.Name, time.GetUtcNow(), 1);
        var held = await objects.ClaimAsync(record.Tenant, mine, wait);

        // An existing claim may come from this same write if the response was lost. The claims are then identical,
        // including the timestamp.
        if (held == mine) return (mine, null);
        return (held.By == JobClaimant.Caller ? held : mine with { Starts = held.Starts + 1 }, held);
    }

    /// <summary>
    /// Reverts the start count after a failure that the job did not cause. An overloaded machine, an unavailable store
    /// or a worker shutdown therefore does not consume an attempt. If the worker crashes, the attempt remains counted.
    /// </summary>
    private async Task RevertAttemptAsync(JobAttempt job)
    {
        if (!job.IsCounted) return;
        using var timeout = new CancellationTokenSource(RevertAttemptTimeout, time);
        try
        {
            var claim = job.Claim with { Starts = job.Claim.Starts - 1 };
            await objects.ReplaceAsync(job.Record.Tenant, claim, timeout.Token);
            job.IsCounted = false;
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            LogAttemptNotReverted(job.Record.Id, job.Claim.Starts, exception);
        }
    }

    private async Task<LeaseResult> FinishAsync(JobAttempt job, IReadOnlyList<TransformOutcome> transforms)
    {
        var now = time.GetUtcNow();
        if (job.Record.HasExpired(now))
        {
            await bytes.DeleteAsync(transforms, job.Hold);
            return await FailJobAsync(job.Record, job.Claim, Expired, job.Hold);
        }
        var outcome = new JobOutcome
        {
            Id = job.Record.Id,
            Tenant = job.Record.Tenant,
            FinishedAt = now,
            Attempts = job.Claim.Starts,
            Attempt = job.Attempt,
            Transforms = transforms,
        };
        var held = await objects.FinishAsync(outcome, job.Hold);
        if (held.Attempt == job.Attempt)
            return await FinalizeJobAsync(job.Record, held, GetLeaseOutcome(transforms), job.Hold);
        LogSecond(job.Record.Id);
        await bytes.DeleteAsync(transforms, job.Hold);
        return await FinalizeJobAsync(job.Record, held, LeaseOutcome.Taken, job.Hold);
    }

    // A service failure only delays the job. If the failures persist, the cleanup sweep ends the job after
    // Edge:Jobs:OrphanAge.
    private async Task<LeaseResult> HandleServiceFailureAsync(
        ILease lease, JobAttempt job, ConversionFailure failure, CancellationToken wait)
    {
        LogFault(job.Record.Id, failure, lease.Deliveries);
        await RevertAttemptAsync(job);
        wait.ThrowIfCancellationRequested();
        var again = await followUps.ScheduleRetryAsync(lease, lease.Deliveries, wait);
        return failure == ConversionFailure.NoKernel ? again with { Outcome = LeaseOutcome.Faulted } : again;
    }

    private async Task<LeaseResult> FailJobAsync(
        JobRecord record, JobClaim claim, JobFailure failure, CancellationToken hold)
    {
        var starts = Math.Min(claim.Starts, _options.StartsMax);
        var outcome = JobOutcome.Failed(record, failure, newId(), starts, time.GetUtcNow());
        if (outcome.IsExpired) LogExpired(record.Id);
        else LogGivenUp(record.Id, starts, failure.Failure);
        var held = await objects.FinishAsync(outcome, hold);
        if (held.Attempt == outcome.Attempt && !outcome.IsExpired)
            await objects.PutAsync(new(record.Id, record.Tenant, failure.Reason, starts, outcome.FinishedAt), hold);
        return await FinalizeJobAsync(
            record, held, outcome.IsExpired ? LeaseOutcome.Expired : LeaseOutcome.Faulted, hold);
    }

    private async Task<LeaseResult> CancelAsync(JobRecord record, CancellationToken hold)
    {
        var cancelled = JobOutcome.Cancelled(record.Tenant, record.Id, newId(), time.GetUtcNow());
        return await FinalizeJobAsync(record, await objects.FinishAsync(cancelled, hold), LeaseOutcome.Gone, hold);
    }

    /// <summary>
    /// Records usage and enqueues the webhook for a job whose outcome is stored. Every worker that finds the outcome
    /// does this, because the worker that stored it may have crashed. Duplicate usage records and webhook tickets are
    /// recognized by their IDs.
    /// </summary>
    private async Task<LeaseResult> FinalizeJobAsync(
        JobRecord record, JobOutcome held, LeaseOutcome outcome, CancellationToken hold)
    {
        if (!usage.Record(JobUsage.CreateRecord(record, held)))
            throw new IOException("The job's usage could not be recorded.");
        if (record.Webhook is not null) await followUps.EnqueueWebhookAsync(record, hold);
        return LeaseResult.Complete(outcome);
    }

    private LeaseResult DropOrphanedTicket(Guid id)
    {
        store?.Require();
        LogUnaccepted(id);
        return LeaseResult.Complete(LeaseOutcome.Gone);
    }

    private static bool IsExpected(Exception exception) =>
        exception is IOException or TimeoutException or OperationCanceledException;

    private static JobFailure CreateAttemptsExhaustedFailure(JobClaim claim) => new(
        ConversionFailure.NotWorkedOn,
        FormattableString.Invariant($"The job was started {claim.Starts - 1} times but never finished."));

    private static LeaseOutcome GetLeaseOutcome(IReadOnlyList<TransformOutcome> transforms)
    {
        if (transforms.Any(transform => transform.Result is not null)) return LeaseOutcome.Converted;
        return transforms.All(transform => transform.Failure?.Failure == ConversionFailure.Quarantined)
            ? LeaseOutcome.Quarantined
            : LeaseOutcome.Failed;
    }

    [LoggerMessage(2050, LogLevel.Warning,
        "Requeued job {Job} because the object store or the queue failed (received {Deliveries} times so far)")]
    private partial void LogAgain(Guid job, int deliveries, Exception exception);

    [LoggerMessage(2051, LogLevel.Debug, "Job {Job} has already finished; deleting the results of this attempt")]
    private partial void LogSecond(Guid job);

    [LoggerMessage(2052, LogLevel.Warning,
        "Job {Job} was interrupted by the server-side error {Failure} (received {Deliveries} times so far); "
        + "retrying without counting the attempt")]
    private partial void LogFault(Guid job, ConversionFailure failure, int deliveries);

    [LoggerMessage(2055, LogLevel.Warning,
        "Attempt {Start} of job {Job} failed because of a server-side error, but still counts toward the job's "
        + "attempt limit because the count could not be updated")]
    private partial void LogAttemptNotReverted(Guid job, int start, Exception exception);

    [LoggerMessage(2053, LogLevel.Error, "Job {Job} failed permanently after {Starts} attempts: {Failure}")]
    private partial void LogGivenUp(Guid job, int starts, ConversionFailure failure);

    [LoggerMessage(2056, LogLevel.Information, "Job {Job} expired before a worker could finish it")]
    private partial void LogExpired(Guid job);

    [LoggerMessage(2054, LogLevel.Information,
        "Removed job {Job} from the queue because the job was never accepted or has been deleted")]
    private partial void LogUnaccepted(Guid job);
}
