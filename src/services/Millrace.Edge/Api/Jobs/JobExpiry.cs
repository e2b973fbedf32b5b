using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Does with one job what its age demands, as <see cref="JobSweeping"/> decides. Safe for any number of threads.
/// </summary>
internal sealed partial class JobExpiry(
    IObjectStore store, JobObjects objects, IJobQueue queue, JobMetrics metrics, IOptions<JobsOptions> options,
    TimeProvider time, ILogger<JobExpiry> log)
{
    private static readonly TimeSpan EnqueueTimeout = TimeSpan.FromSeconds(10);

    private readonly SweepRules _rules = new(options.Value.OrphanAge, options.Value.RecordKeep);

    /// <summary>Looks at a job, and does what is due.</summary>
    /// <param name="parts">All there is of it.</param>
    /// <param name="cancellationToken">Ends it; what was done is done.</param>
    /// <returns>What is left of it, and until when there is nothing to do.</returns>
    /// <exception cref="IOException">The store cannot.</exception>
    public async Task<SweptJob> SweepAsync(IReadOnlyList<JobObject> parts, CancellationToken cancellationToken)
    {
        var kinds = parts.Select(part => part.Part).ToHashSet();
        var (id, now) = (parts[0].Id, time.GetUtcNow());
        var step = JobSweeping.Decide(id, kinds, null, now, _rules);
        JobRecord? record = null;
        if (step == SweepStep.Read)
        {
            record = await ReadAsync(parts.First(part => part.Part == JobPart.Record).Key, cancellationToken);
            if (record is null) return new(parts.Count, now + _rules.OrphanAge);
            step = JobSweeping.Decide(id, kinds, record, now, _rules);
        }
        var left = await DoAsync(step, parts, record, cancellationToken);
        if (left.Count == 0) return new(0, DateTimeOffset.MaxValue);
        if (step == SweepStep.GiveUp) return new(left.Count, now);
        kinds.IntersectWith(left.Select(part => part.Part));
        return new(left.Count, JobSweeping.QuietUntil(id, kinds, record, _rules) ?? now);
    }

    // What is left afterwards.
    private async Task<IReadOnlyList<JobObject>> DoAsync(
        SweepStep step, IReadOnlyList<JobObject> parts, JobRecord? record, CancellationToken cancellationToken)
    {
        switch (step)
        {
            case SweepStep.GiveUp:
                // One that has expired is counted with what is deleted of it next.
                if (!await GiveUpAsync(record!, cancellationToken)) metrics.Swept("given-up");
                return parts;
            case SweepStep.Expire:
                await DeleteAsync(parts.Where(part => IsBytes(part.Part)), cancellationToken);
                metrics.Swept("expired");
                return [.. parts.Where(part => !IsBytes(part.Part))];
            case SweepStep.Forget:
                // The record last: until then the next sweep knows what this is.
                await DeleteAsync(parts.OrderBy(part => part.Part == JobPart.Record), cancellationToken);
                metrics.Swept("forgotten");
                return [];
            default:
                return parts;
        }
    }

    /// <returns>Whether its own time was over, which is no fault of ours.</returns>
    private async Task<bool> GiveUpAsync(JobRecord record, CancellationToken cancellationToken)
    {
        var failure = new JobFailure(ConversionFailure.NotWorkedOn, "No worker ended it in time.");
        var outcome = JobOutcome.Failed(
            record, failure, Guid.CreateVersion7(time.GetUtcNow()), attempts: 0, time.GetUtcNow());
        if (outcome.IsExpired) LogExpired(record.Id);
        else LogGivenUp(record.Id);
        var held = await objects.FinishAsync(outcome, cancellationToken);
        if (held.Attempt != outcome.Attempt) return outcome.IsExpired;
        var dead = new DeadJob(record.Id, record.Tenant, failure.Reason, 0, outcome.FinishedAt);
        if (!outcome.IsExpired) await objects.PutAsync(dead, cancellationToken);
        if (record.Webhook is not null) await TellAsync(record, cancellationToken);
        return outcome.IsExpired;
    }

    private async Task TellAsync(JobRecord record, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(EnqueueTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var cell = JobTickets.CellOf(record.Tenant, queue.Health);
        await queue.EnqueueAsync(JobTickets.Webhook(record, cell, time.GetUtcNow()), linked.Token);
    }

    // One that cannot be read is left to people: it may be of a newer build.
    private async Task<JobRecord?> ReadAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await objects.RecordAsync(key, cancellationToken);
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

    private static bool IsBytes(JobPart part) => part is JobPart.Source or JobPart.Watermark or JobPart.Result;

    [LoggerMessage(3057, LogLevel.Error, "Job {Job} was ended by no worker in time and is given up.")]
    private partial void LogGivenUp(Guid job);

    [LoggerMessage(3059, LogLevel.Information, "Job {Job} has expired before a worker had ended it.")]
    private partial void LogExpired(Guid job);

    [LoggerMessage(3058, LogLevel.Warning, "The record {Key} is left where it is: {Reason}")]
    private partial void LogUnreadable(string key, string reason);
}

/// <summary>A job that a sweep has looked at.</summary>
/// <param name="Objects">What is left of it.</param>
/// <param name="QuietUntil">There is nothing to do before.</param>
internal readonly record struct SweptJob(int Objects, DateTimeOffset QuietUntil);
