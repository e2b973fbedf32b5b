using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Caching;
using Millrace.Core.Retries;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Worker.Edges;
using Millrace.Worker.Poison;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker.Leases;

/// <summary>
/// Processes one lease until it is completed or released. An expired ticket is dropped. Otherwise the handler fetches
/// the source image, converts it and delivers the outcome to the edge. Thread-safe.
/// </summary>
internal sealed partial class LeaseHandler(
    KernelScheduler scheduler, KernelSlots slots, LocalWorker worker, EdgeClocks clocks, RetryingEdgeClient edge,
    LeaseMetrics metrics, Jitter jitter, IOptions<LeaseOptions> options, TimeProvider time,
    ILogger<LeaseHandler> logger, IDurableJobHandler? durable = null)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);

    // Even a ticket that appears to have expired gets this much time to reach its edge, because the clocks may differ.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UnsupportedLaneLogInterval = TimeSpan.FromMinutes(1);

    private readonly LeaseOptions _options = options.Value;
    private readonly Lock _lock = new();
    private long? _unsupportedLaneLoggedAt;

    private readonly RecentResults<ConversionRequest?> _operations =
        new(text => OperationSerializer.Read(text, source: default, watermark: default));

    // The tickets that have reached a kernel. An edge grants a second copy of such a ticket, because it cannot tell the
    // copy from a retried fetch. Waiting tickets are not listed: if their lease is lost, the copy is the only one left.
    private readonly ConcurrentDictionary<(Guid Id, int Attempt), bool> _converting = new();

    /// <summary>Processes a lease, and completes or releases it exactly once.</summary>
    /// <param name="stopping">Requeues the ticket, unless a kernel is already converting its image.</param>
    public async Task HandleAsync(ILease lease, CancellationToken stopping)
    {
        using var span = WorkerActivities.StartLeaseActivity(lease.Ticket);
        slots.Refresh();
        var end = await ProcessAsync(lease, stopping);
        if (end.Delay is { } delay) await lease.ReleaseAsync(delay);
        else if (!await lease.CompleteAsync()) LogLeaseLost(lease.Ticket.Id);
        metrics.RecordLeaseOutcome(lease.Ticket.Lane, end.Outcome);
    }

    /// <summary>
    /// Ends a lease after an unexpected exception. Redeliveries are limited, so that a bug cannot cause an endless
    /// loop.
    /// </summary>
    public async Task AbandonAsync(ILease lease)
    {
        var isDurable = lease.Ticket.Lane.IsDurable();
        if (!isDurable) await edge.ReleaseClaimAsync(lease.Ticket);

        // Durable tickets are never dropped here. The queue dead-letters them when they reach the delivery limit.
        var end = isDurable
            ? LeaseResult.Release(LeaseOutcome.Faulted, jitter.Around(_options.ForeignDelay))
            : ReleaseOrDrop(lease, _options.UnreachableDelay) with { Outcome = LeaseOutcome.Faulted };
        if (end.Delay is { } delay) await lease.ReleaseAsync(delay);
        else await lease.CompleteAsync();
        metrics.RecordLeaseOutcome(lease.Ticket.Lane, end.Outcome);
    }

    private async Task<LeaseResult> ProcessAsync(ILease lease, CancellationToken stopping)
    {
        var ticket = lease.Ticket;
        if (ticket.Lane == Lane.Bulk && durable is not null) return await durable.ProcessAsync(lease, stopping);
        if (ticket.Lane.IsDurable()) return HandleUnsupportedLane(ticket.Lane);
        var left = clocks.GetRemainingTime(ticket);
        if (left <= TimeSpan.Zero) return LeaseResult.Complete(LeaseOutcome.Expired);
        return await FetchAndConvertAsync(lease, left ?? ticket.Remaining, stopping);
    }

    private async Task<LeaseResult> FetchAndConvertAsync(ILease lease, TimeSpan remaining, CancellationToken stopping)
    {
        var ticket = lease.Ticket;
        using var deadline = new CancellationTokenSource(ClampTimeout(remaining), time);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopping);
        var canRequeue = lease.Deliveries < _options.DeliveriesMax;
        using var slot = new KernelSlot(
            slots, ticket.Lane, time, wait.Token, canRequeue ? _options.TurnPatience : null);
        var suspect = scheduler.DropStaleFlag(PoisonSuspect.Create(lease, worker.Build), lease.Deliveries, slot);
        var isClaimed = false;
        try
        {
            // If the quarantine queue is full and the ticket cannot be requeued again, continue with the fetch, because
            // the worker must claim the ticket to report the error to the edge.
            if (!await scheduler.EnterAsync(suspect, slot) && canRequeue)
                return LeaseResult.Release(LeaseOutcome.Released, jitter.Around(_options.UnreachableDelay));
            var fetch = await edge.FetchAsync(ticket, wait.Token);
            if (fetch.Fetched is not { } fetched) return HandleFetchFailure(lease, fetch.IsHopeless);
            if (fetched.Status != ClaimStatus.Granted) return HandleFetchRejection(fetched.Status);
            if (_converting.ContainsKey((ticket.Id, ticket.Attempt))) return DropDuplicate(fetched);
            isClaimed = true;
            clocks.Update(ticket.Source, ticket.Deadline - fetched.Remaining);
            deadline.CancelAfter(ClampTimeout(fetched.Remaining));
            using var result = await ConvertAsync(ticket, suspect, fetched, slot, stopping);
            return await FinishAsync(lease, result.Outcome, slot, deadline.Token);
        }
        catch (OperationCanceledException)
        {
            // Release the claim. Otherwise, the edge would keep waiting for this ticket and would block other requests
            // for the same image.
            if (isClaimed) await edge.ReleaseClaimAsync(ticket);
            return deadline.IsCancellationRequested
                ? LeaseResult.Complete(LeaseOutcome.Expired)
                : LeaseResult.Release(LeaseOutcome.Released, TimeSpan.Zero);
        }
    }

    /// <summary>Converts the fetched image, and then releases its buffers.</summary>
    private async Task<KernelWorkResult> ConvertAsync(
        Ticket ticket, PoisonSuspect suspect, ClaimResult fetched, KernelSlot slot, CancellationToken stopping)
    {
        using var buffers = fetched;
        if (_operations.Get(ticket.Transform) is not { Transform.Format.IsAuto: false } request)
        {
            LogNoTransform(ticket.Id);
            return new(
                ConversionOutcome.From(ConversionFailure.TransformImpossible, "The transform could not be parsed."));
        }
        request = request with { Source = fetched.Source, Watermark = fetched.Watermark };
        if (HeaderProbe.DetectFormat(fetched.Source.Span) is { } format)
            suspect = suspect.WithWorkKind(format, request.Workload);
        try
        {
            return await scheduler.ConvertAsync(new(request, suspect, () => OnStartingAsync(ticket)), slot, stopping);
        }
        finally
        {
            _converting.TryRemove((ticket.Id, ticket.Attempt), out _);
        }
    }

    private Task OnStartingAsync(Ticket ticket)
    {
        _converting[(ticket.Id, ticket.Attempt)] = true;
        return edge.NotifyStartedAsync(ticket);
    }

    // The claim is not released, because the running conversion shares it.
    private static LeaseResult DropDuplicate(ClaimResult fetched)
    {
        fetched.Dispose();
        return LeaseResult.Complete(LeaseOutcome.Taken);
    }

    private async Task<LeaseResult> FinishAsync(
        ILease lease, ConversionOutcome? outcome, KernelSlot slot, CancellationToken deadline)
    {
        // If this worker has no capacity for the image, another worker may have.
        var isFull = outcome?.Failure is ConversionFailure.QueueFull or ConversionFailure.NoKernel
            && lease.Deliveries < _options.DeliveriesMax;
        if (outcome is null || isFull)
        {
            await edge.ReleaseClaimAsync(lease.Ticket);
            return LeaseResult.Release(
                LeaseOutcome.Released, isFull ? jitter.Around(_options.UnreachableDelay) : TimeSpan.Zero);
        }
        slot.ReleaseSlots();

        // A result cannot carry the end of a hold. For WorkerLost, the edge finds it in its own copy of the ledger.
        if (outcome.Failure == ConversionFailure.ImageHeld)
            outcome = outcome with { Failure = ConversionFailure.WorkerLost };
        var taken = await edge.DeliverAsync(lease.Ticket, outcome, deadline);
        if (!taken) return LeaseResult.Complete(LeaseOutcome.Gone);
        return LeaseResult.Complete(outcome.Failure?.Kind() switch
        {
            null => LeaseOutcome.Converted,
            FailureKind.Quarantine => LeaseOutcome.Quarantined,
            FailureKind.Service => LeaseOutcome.Faulted,
            _ => LeaseOutcome.Failed,
        });
    }

    private LeaseResult HandleFetchRejection(ClaimStatus answer) => answer switch
    {
        ClaimStatus.Taken => LeaseResult.Complete(LeaseOutcome.Taken),
        ClaimStatus.Later => LeaseResult.Release(LeaseOutcome.Later, jitter.Around(_options.LaterDelay)),
        _ => LeaseResult.Complete(LeaseOutcome.Gone),
    };

    // An edge that refuses connections is down, so no client is waiting for the result. An edge that is only
    // unresponsive may recover.
    private LeaseResult HandleFetchFailure(ILease lease, bool isHopeless) => isHopeless
        ? LeaseResult.Complete(LeaseOutcome.Gone)
        : ReleaseOrDrop(lease, _options.UnreachableDelay);

    private LeaseResult ReleaseOrDrop(ILease lease, TimeSpan delay)
    {
        if (lease.Deliveries < _options.DeliveriesMax)
            return LeaseResult.Release(LeaseOutcome.Released, jitter.Around(delay));
        LogDropped(lease.Ticket.Id, lease.Deliveries);
        return LeaseResult.Complete(LeaseOutcome.Gone);
    }

    private LeaseResult HandleUnsupportedLane(Lane lane)
    {
        bool shouldLog;
        lock (_lock)
        {
            shouldLog = _unsupportedLaneLoggedAt is not { } last
                || time.GetElapsedTime(last) >= UnsupportedLaneLogInterval;
            if (shouldLog) _unsupportedLaneLoggedAt = time.GetTimestamp();
        }
        if (shouldLog) LogForeign(lane.Name(), _options.ForeignDelay);
        return LeaseResult.Release(LeaseOutcome.Released, jitter.Around(_options.ForeignDelay));
    }

    private static TimeSpan ClampTimeout(TimeSpan wait) =>
        wait < ShortestWait ? ShortestWait : wait > LongestWait ? LongestWait : wait;

    [LoggerMessage(2010, LogLevel.Warning,
        "This worker does not process {Lane} requests; requeuing them with a delay of {Delay} (logged at most "
        + "once per minute)")]
    private partial void LogForeign(string lane, TimeSpan delay);

    [LoggerMessage(2011, LogLevel.Warning, "The transform of queued conversion {Ticket} could not be parsed")]
    private partial void LogNoTransform(Guid ticket);

    [LoggerMessage(2012, LogLevel.Warning,
        "Dropped queued conversion {Ticket} after {Deliveries} attempts because its edge was unreachable")]
    private partial void LogDropped(Guid ticket, int deliveries);

    [LoggerMessage(2013, LogLevel.Debug,
        "This worker lost its reservation for queued conversion {Ticket} before it could mark the conversion as "
        + "complete")]
    private partial void LogLeaseLost(Guid ticket);
}
