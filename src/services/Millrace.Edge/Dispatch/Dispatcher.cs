using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Dispatches conversions as tickets and routes calls from workers to the matching conversion. Each image is first
/// checked against the poison ledger. A request for a new image also waits if an identical image is being converted for
/// the first time. Admission control limits the number of open conversions, and
/// <see cref="DispatchOptions.AftermathMax"/> limits how long one is tracked after its request has ended. Thread-safe.
/// </summary>
internal sealed partial class Dispatcher : IConverter
{
    private readonly ConcurrentDictionary<Guid, OpenConversion> _all = new();
    private readonly FirstSightGate _gate;
    private readonly ILogger _log;
    private readonly DispatchServices _services;
    private readonly Action<OpenConversion> _remove;

    public Dispatcher(DispatchServices services, FirstSightGate gate, ILogger<Dispatcher> log)
    {
        (_services, _gate, _log) = (services, gate, log);
        _remove = over => _all.TryRemove(KeyValuePair.Create(over.Order.Id, over));
        Metrics.Observe(() => Count);
    }

    public Fleet Fleet => _services.Fleet;

    private PoisonCheck Poison => _services.Poison;

    private DispatchMetrics Metrics => _services.Metrics;

    /// <summary>The number of open conversions.</summary>
    public int Count => _all.Count;

    /// <summary>The number of open conversions that a worker has claimed.</summary>
    public int Claimed => _all.Values.Count(conversion => conversion.IsClaimed);

    public async Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken)
    {
        var verdict = Poison.GetVerdict(order);
        if (RejectIfBlocked(order, verdict) is { } blocked) return blocked;
        var arrivedAt = _services.Time.GetTimestamp();
        var entering = _gate.EnterAsync(order.ContentHash, order.Id, cancellationToken);
        if (!entering.IsCompleted) Metrics.WaitedAtGate();
        if (await entering is not { } permit) return DispatchFailures.Create(ConversionFailure.QueueFull);
        var waited = _services.Time.GetElapsedTime(arrivedAt);
        // The previous request for a new image may have added strikes since the first check.
        if (permit.IsFirst || permit.Waited) verdict = Poison.GetVerdict(order);
        if (RejectIfBlocked(order, verdict) is { } rejection)
        {
            // No ticket was sent. Let the next request that waits for this image proceed to the same check.
            permit.End(FirstSightOutcome.Unknown);
            return rejection;
        }
        var losses = verdict == PoisonVerdict.Suspect ? Poison.GetUnreplicatedLosses(order) : [];
        var outcome = await SendAsync(order, permit, waited, verdict, cancellationToken);
        if (losses.Count > 0 && outcome.Image is not null) _ = Task.WhenAll(losses.Select(Poison.AcquitAsync));
        return outcome with { Timing = outcome.Timing with { Queued = outcome.Timing.Queued + waited } };
    }

    /// <summary>Creates a conversion, and routes workers' calls to it until it ends.</summary>
    /// <exception cref="ArgumentException">A conversion with the same ID is already open.</exception>
    public OpenConversion Open(ConversionOrder order, FirstSightPermit permit)
    {
        var conversion = new OpenConversion(order, permit, _services, _remove);
        return _all.TryAdd(order.Id, conversion)
            ? conversion
            : throw new ArgumentException("A conversion with the same ID is already in progress.");
    }

    /// <summary>Handles a worker's request for a ticket's source image.</summary>
    /// <param name="worker">The instance ID of a worker that has an open session.</param>
    /// <param name="isHedge">Whether the worker leased the hedge ticket.</param>
    public FetchReply Fetch(Guid id, Guid worker, bool isHedge) =>
        Find(id)?.Fetch(worker, isHedge) ?? new FetchReply(ClaimStatus.Gone);

    /// <summary>
    /// Returns whether a client is waiting for the ticket's outcome or a worker still holds a claim on it.
    /// </summary>
    public bool Contains(Guid id) => Find(id) is not null;

    /// <inheritdoc cref="OpenConversion.Started"/>
    public void Started(Guid id, Guid worker) => Find(id)?.Started(worker);

    /// <inheritdoc cref="OpenConversion.GaveUp"/>
    public void GaveUp(Guid id, Guid worker) => Find(id)?.GaveUp(worker, number: null);

    /// <summary>
    /// Handles a worker that returned a ticket to the queue before it could release its claim. Any worker that leased
    /// the ticket in the meantime was told that it is already claimed, so the ticket is enqueued again.
    /// </summary>
    public void Left(Guid id, Guid worker) => Find(id)?.Abandoned(worker);

    /// <inheritdoc cref="OpenConversion.Deliver"/>
    public bool Deliver(Guid id, Guid worker, ConversionOutcome outcome) =>
        Find(id)?.Deliver(worker, outcome) ?? false;

    /// <inheritdoc cref="OpenConversion.InvalidResult"/>
    public void InvalidResult(Guid id, Guid worker)
    {
        if (Fleet.Count > 1) Find(id)?.InvalidResult(worker);
        else Find(id)?.Abandoned(worker);
        LogInvalidOutcome(id, Fleet.Find(worker)?.Name ?? "");
    }

    /// <summary>
    /// Handles the end of a worker's session. The worker's claims are released, and conversions that no other worker
    /// has claimed are enqueued again. If the worker was lost, a crash is recorded against each image that it was
    /// converting.
    /// </summary>
    /// <param name="isOrderly">
    /// Whether the worker closed the session gracefully, in which case no crashes are recorded.
    /// </param>
    public Task WorkerLeftAsync(WorkerIdentity worker, bool isOrderly)
    {
        if (isOrderly)
        {
            foreach (var conversion in _all.Values) conversion.Abandoned(worker.Instance);
            return Task.CompletedTask;
        }
        Fleet.RecordLoss();
        Metrics.LostWorker();
        return Task.WhenAll(_all.Values.Select(conversion => conversion.WorkerLostAsync(worker)));
    }

    private async Task<ConversionOutcome> SendAsync(
        ConversionOrder order, FirstSightPermit permit, TimeSpan waited, PoisonVerdict verdict,
        CancellationToken cancellationToken)
    {
        var conversion = Open(order with { Remaining = order.Remaining - waited }, permit);
        var outcome = await conversion.RunAsync(verdict == PoisonVerdict.Clear ? 0 : 1, cancellationToken);
        if (outcome.Failure == ConversionFailure.QueueUnavailable) LogUnavailable(order.Id, DescribeUnhealthyCells());

        // If the loss started a hold, the client needs to know when the hold ends.
        var hold = outcome.Failure == ConversionFailure.WorkerLost ? Poison.GetRemainingHold(order) : TimeSpan.Zero;
        return hold > TimeSpan.Zero ? Held(hold) with { Timing = outcome.Timing } : outcome;
    }

    private ConversionOutcome? RejectIfBlocked(ConversionOrder order, PoisonVerdict verdict) => verdict switch
    {
        PoisonVerdict.Quarantined => Quarantined(),
        PoisonVerdict.Held => Held(Poison.GetRemainingHold(order)),
        _ => null,
    };

    private ConversionOutcome Held(TimeSpan remaining)
    {
        Metrics.RejectedHeld();
        return ConversionOutcome.FromHold(remaining);
    }

    private ConversionOutcome Quarantined()
    {
        Metrics.RejectedQuarantined();
        return DispatchFailures.Create(ConversionFailure.Quarantined);
    }

    private string DescribeUnhealthyCells() => string.Join(
        "; ", _services.Queue.Health.Where(cell => !cell.IsHealthy).Select(cell => $"cell {cell.Cell}: {cell.Reason}"));

    private OpenConversion? Find(Guid id) => _all.GetValueOrDefault(id);

    [LoggerMessage(
        3035, LogLevel.Warning, "Timed out adding request {Job} to the queue. Unhealthy queue cells: {Cells}.")]
    private partial void LogUnavailable(Guid job, string cells);

    [LoggerMessage(
        3032, LogLevel.Warning,
        "Worker {Worker} returned an invalid result for request {Job}; retrying on another worker.")]
    private partial void LogInvalidOutcome(Guid job, string worker);
}
