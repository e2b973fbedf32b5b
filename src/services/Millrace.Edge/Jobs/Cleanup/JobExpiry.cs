using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Jobs.Cleanup;

/// <summary>Performs the cleanup action that <see cref="JobSweepPolicy"/> selects for a job. Thread-safe.</summary>
/// <remarks>
/// Cleaning up a job with one result costs three reads and five deletes. Delete jobs concurrently, because concurrent
/// deletes share a disk sync in the local store.
/// </remarks>
internal sealed partial class JobExpiry(
    IObjectStore store, JobRepository objects, ITicketQueue queue, JobMetrics metrics, IOptions<JobsOptions> options,
    TimeProvider time, ILogger<JobExpiry> log)
{
    private static readonly TimeSpan EnqueueTimeout = TimeSpan.FromSeconds(10);

    private readonly SweepRules _rules = new(options.Value.OrphanAge, options.Value.RecordKeep);

    /// <summary>Examines a job and performs any cleanup that is due.</summary>
    /// <param name="parts">All stored objects of the job.</param>
    /// <returns>The number of remaining objects and the time of the next check.</returns>
    /// <exception cref="IOException">An object store operation failed.</exception>
    public async Task<SweptJob> SweepAsync(IReadOnlyList<JobObject> parts, CancellationToken cancellationToken)
    {
        var kinds = parts.Select(part => part.Part).ToHashSet();
        var (id, now) = (parts[0].Id, time.GetUtcNow());
        var step = JobSweepPolicy.Decide(id, kinds, null, now, _rules);

        // A listing can omit objects, so only a read proves that the job was never accepted.
        if (step == SweepStep.Forget && !kinds.Contains(JobPart.Record)
            && await store.HeadAsync(parts[0].RecordKey, cancellationToken) is not null)
        {
            return await SweepAsync(
                [.. parts, parts[0] with { Part = JobPart.Record, Key = parts[0].RecordKey }], cancellationToken);
        }
        JobRecord? record = null;
        if (step == SweepStep.Read)
        {
            record = await ReadAsync(parts.First(part => part.Part == JobPart.Record).Key, cancellationToken);
            if (record is null) return new(parts.Count, now + _rules.OrphanAge);
            step = JobSweepPolicy.Decide(id, kinds, record, now, _rules);
        }
        var left = await ApplyAsync(step, parts, record, cancellationToken);
        if (left.Count == 0) return new(0, DateTimeOffset.MaxValue);
        if (step == SweepStep.GiveUp) return new(left.Count, now);
        kinds.IntersectWith(left.Select(part => part.Part));
        return new(left.Count, JobSweepPolicy.GetNextCheckTime(id, kinds, record, _rules) ?? BackOff(id, now));
    }

    // A job without a record is examined each time its age doubles, because its neighbors are examined with it.
    private DateTimeOffset BackOff(Guid id, DateTimeOffset now)
    {
        var created = JobSweepPolicy.GetCreationTime(id);
        var age = (now - created) * 2;
        return created + (age < _rules.OrphanAge ? age : _rules.OrphanAge);
    }

    // Returns the objects that remain after the action.
    private async Task<IReadOnlyList<JobObject>> ApplyAsync(
        SweepStep step, IReadOnlyList<JobObject> parts, JobRecord? record, CancellationToken cancellationToken)
    {
        switch (step)
        {
            case SweepStep.GiveUp:
                // An expired job is counted later, when its images are deleted.
                if (!await AbandonAsync(record!, cancellationToken)) metrics.Swept("given-up");
                return parts;
            case SweepStep.Expire:
                await DeleteAsync(parts.Where(part => IsImage(part.Part)), cancellationToken);
                metrics.Swept("expired");
                return [.. parts.Where(part => !IsImage(part.Part))];
            case SweepStep.Forget:
                // Delete the record last, so that the next sweep can still identify the job after an interruption.
                await DeleteAsync(parts.OrderBy(part => part.Part == JobPart.Record), cancellationToken);
                metrics.Swept("forgotten");
                return [];
            default:
                return parts;
        }
    }

    /// <returns>True if the job reached its own expiration time, which is not a server-side failure.</returns>
    private async Task<bool> AbandonAsync(JobRecord record, CancellationToken cancellationToken)
    {
        var failure = new JobFailure(ConversionFailure.NotWorkedOn, "No worker finished the job in time.");
        var outcome = JobOutcome.Failed(
            record, failure, Guid.CreateVersion7(time.GetUtcNow()), attempts: 0, time.GetUtcNow());
        if (outcome.IsExpired) LogExpired(record.Id);
        else LogGivenUp(record.Id);
        var held = await objects.FinishAsync(outcome, cancellationToken);
        if (held.Attempt != outcome.Attempt) return outcome.IsExpired;
        var dead = new DeadJob(record.Id, record.Tenant, failure.Reason, 0, outcome.FinishedAt);
        if (!outcome.IsExpired) await objects.PutAsync(dead, cancellationToken);
        if (record.Webhook is not null) await EnqueueWebhookAsync(record, cancellationToken);
        return outcome.IsExpired;
    }

    private async Task EnqueueWebhookAsync(JobRecord record, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(EnqueueTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var cell = JobTickets.SelectCell(record.Tenant, queue.Health);
        await queue.EnqueueAsync(JobTickets.CreateWebhook(record, cell, time.GetUtcNow()), linked.Token);
    }

    // An unreadable record is left for an operator to inspect, because a newer build may have written it.
    private async Task<JobRecord?> ReadAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await objects.GetRecordAsync(key, cancellationToken);
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Broken)
        {
            LogUnreadable(key.ToString(), exception.Message);
            return null;
        }
    }

    private async Task DeleteAsync(IEnumerable<JobObject> parts, CancellationToken cancellationToken)
    {
        foreach (var part in parts) await store.DeleteAsync(part.Key, cancellationToken);
    }

    private static bool IsImage(JobPart part) => part is JobPart.Source or JobPart.Watermark or JobPart.Result;

    [LoggerMessage(3057, LogLevel.Error, "Job {Job} was abandoned because no worker finished it in time.")]
    private partial void LogGivenUp(Guid job);

    [LoggerMessage(3059, LogLevel.Information, "Job {Job} expired before a worker finished it.")]
    private partial void LogExpired(Guid job);

    [LoggerMessage(3058, LogLevel.Warning,
        "The cleanup of expired jobs skipped the unreadable job record {Key}: {Reason}")]
    private partial void LogUnreadable(string key, string reason);
}

/// <summary>The result of sweeping one job.</summary>
/// <param name="Objects">The number of remaining objects.</param>
/// <param name="QuietUntil">The time before which the job needs no further cleanup.</param>
internal readonly record struct SweptJob(int Objects, DateTimeOffset QuietUntil);
