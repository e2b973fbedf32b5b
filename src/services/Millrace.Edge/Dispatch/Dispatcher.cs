using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Sends conversions out as tickets and routes workers' calls to them. It checks the poison ledger and waits at the
/// first-sight gate first. Thread-safe. Admission bounds the open conversions, and
/// <see cref="DispatchOptions.AftermathMax"/> how long one stays after its caller has gone.
/// </summary>
internal sealed partial class Dispatcher : IConverter
{
    private readonly ConcurrentDictionary<Guid, OpenConversion> _all = new();
    private readonly FirstSightGate _gate;
    private readonly ILogger _log;
    private long _workerLostAt = long.MinValue;

    public Dispatcher(
        IJobQueue queue, TicketWriter tickets, IHedgingPolicy hedging, Fleet fleet, PoisonCheck poison,
        FirstSightGate gate, DispatchMetrics metrics, TicketTrace trace, IOptions<DispatchOptions> options,
        TimeProvider time, ILogger<Dispatcher> log)
    {
        (Queue, Tickets, Hedging, Fleet, Poison, _gate) = (queue, tickets, hedging, fleet, poison, gate);
        (Metrics, Trace, Options, Time, _log) = (metrics, trace, options.Value, time, log);
        metrics.Observe(() => Count);
    }

    public IJobQueue Queue { get; }

    public TicketWriter Tickets { get; }

    public IHedgingPolicy Hedging { get; }

    public Fleet Fleet { get; }

    public PoisonCheck Poison { get; }

    public DispatchMetrics Metrics { get; }

    public TicketTrace Trace { get; }

    public DispatchOptions Options { get; }

    public TimeProvider Time { get; }

    /// <summary>How many conversions are open.</summary>
    public int Count => _all.Count;

    /// <summary>How many of them a worker has.</summary>
    public int Claimed => _all.Values.Count(conversion => conversion.IsClaimed);

    /// <summary>
    /// What the simulation plants a bug with: the state before a step, and the step. Nothing else sets it, and
    /// otherwise the step stays as it is.
    /// </summary>
    internal Func<DispatchState, DispatchStep, DispatchStep> Distort { get; init; } = static (_, step) => step;

    public async Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken)
    {
        if (Poison.Judge(order) == PoisonVerdict.Quarantined) return Quarantined();
        var arrivedAt = Time.GetTimestamp();
        var entering = _gate.EnterAsync(order.ContentHash, order.Id, cancellationToken);
        if (!entering.IsCompleted) Metrics.WaitedAtGate();
        if (await entering is not { } permit) return Refused(ConversionFailure.QueueFull);
        var waited = Time.GetElapsedTime(arrivedAt);
        var verdict = Poison.Judge(order);
        if (verdict == PoisonVerdict.Quarantined)
        {
            // Nothing went out: whoever waits behind is asked the same question.
            permit.End(FirstSightEnd.Unknown);
            return Quarantined();
        }
        var losses = verdict == PoisonVerdict.Suspect ? Poison.UnsharedLosses(order) : [];
        var outcome = await SendAsync(order, permit, waited, verdict, cancellationToken);
        if (losses.Count > 0 && outcome.Image is not null) _ = Task.WhenAll(losses.Select(Poison.AcquitAsync));
        return outcome with { Timing = outcome.Timing with { Queued = outcome.Timing.Queued + waited } };
    }

    /// <summary>What the caller is told of a failure that the edge itself decides on.</summary>
    public static string ReasonOf(ConversionFailure failure) => failure switch
    {
        ConversionFailure.Quarantined => "The image has killed its converter before, more than once.",
        ConversionFailure.QueueFull => "As many images wait as may wait.",
        ConversionFailure.QueueDeadline => "There was no result in time.",
        ConversionFailure.QueueUnavailable => "The queue took no ticket in time.",
        ConversionFailure.WorkerLost => "Every worker that tried it was lost.",
        _ => "",
    };

    /// <exception cref="ArgumentException">There is one of that id.</exception>
    public void Add(OpenConversion conversion)
    {
        if (!_all.TryAdd(conversion.Order.Id, conversion)) throw new ArgumentException("The job's id is taken.");
    }

    public void Remove(Guid id) => _all.TryRemove(id, out _);

    /// <summary>A worker asks for a ticket's bytes.</summary>
    /// <param name="id">Of the ticket.</param>
    /// <param name="worker">Its instance; it has a session.</param>
    /// <param name="isHedge">Whether its ticket is the hedge.</param>
    public FetchReply Fetch(Guid id, Guid worker, bool isHedge)
    {
        if (Find(id) is not { } conversion) return new FetchReply(FetchAnswer.Gone);
        return Fleet.Admits(worker) ? conversion.Fetch(worker, isHedge) : new FetchReply(FetchAnswer.Later);
    }

    /// <summary>Whether somebody waits for the ticket's outcome, or a worker still has it.</summary>
    public bool Knows(Guid id) => Find(id) is not null;

    /// <inheritdoc cref="OpenConversion.Started"/>
    public void Started(Guid id, Guid worker) => Find(id)?.Started(worker);

    /// <inheritdoc cref="OpenConversion.GaveUp"/>
    public void GaveUp(Guid id, Guid worker) => Find(id)?.GaveUp(worker, number: null);

    /// <summary>
    /// A worker has not the ticket any more, and could not give it up before it went back to the queue: whoever got it
    /// since was told that it is taken, so it is enqueued again.
    /// </summary>
    /// <param name="id">Of the ticket.</param>
    /// <param name="worker">Its instance.</param>
    public void Left(Guid id, Guid worker) => Find(id)?.Abandoned(worker);

    /// <inheritdoc cref="OpenConversion.Deliver"/>
    public bool Deliver(Guid id, Guid worker, ConversionOutcome outcome) =>
        Find(id)?.Deliver(worker, outcome) ?? false;

    /// <summary>A worker brought what is no outcome.</summary>
    public void Abandoned(Guid id, Guid worker)
    {
        Fleet.Failed(worker);
        Find(id)?.Abandoned(worker);
        LogInvalidOutcome(id, Fleet.Find(worker)?.Name ?? "");
    }

    /// <summary>
    /// A worker's session has ended: its claims fall away, and what nobody else has is enqueued again. If it was lost,
    /// what its kernels had may have been why.
    /// </summary>
    /// <param name="worker">Whose.</param>
    /// <param name="isOrderly">Whether it signed off: no image is to blame then.</param>
    public Task WorkerLeftAsync(WorkerIdentity worker, bool isOrderly)
    {
        if (isOrderly)
        {
            foreach (var conversion in _all.Values) conversion.Abandoned(worker.Instance);
            return Task.CompletedTask;
        }
        Fleet.Failed(worker.Instance);
        Volatile.Write(ref _workerLostAt, Time.GetTimestamp());
        Metrics.LostWorker();
        return Task.WhenAll(_all.Values.Select(conversion => conversion.WorkerLostAsync(worker)));
    }

    /// <summary>Whether a worker was lost so recently.</summary>
    public bool LostWorkerWithin(TimeSpan span) =>
        Volatile.Read(ref _workerLostAt) is not long.MinValue and var at && Time.GetElapsedTime(at) <= span;

    private async Task<ConversionOutcome> SendAsync(
        ConversionOrder order, FirstSightPermit permit, TimeSpan waited, PoisonVerdict verdict,
        CancellationToken cancellationToken)
    {
        // It lives on for a while when a worker still has it, and disposes of itself.
        var conversion = new OpenConversion(order with { Remaining = order.Remaining - waited }, permit, this);
        var outcome = await conversion.RunAsync(verdict == PoisonVerdict.Clear ? 0 : 1, cancellationToken);
        if (outcome.Failure == ConversionFailure.QueueUnavailable) LogUnavailable(order.Id, Cells());
        return outcome;
    }

    private ConversionOutcome Quarantined()
    {
        Metrics.RefusedQuarantined();
        return Refused(ConversionFailure.Quarantined);
    }

    private static ConversionOutcome Refused(ConversionFailure failure) =>
        ConversionOutcome.Of(failure, ReasonOf(failure));

    private string Cells() => string.Join("; ", Queue.Health.Where(cell => !cell.IsHealthy)
        .Select(cell => $"cell {cell.Cell}: {cell.Reason}"));

    private OpenConversion? Find(Guid id) => _all.GetValueOrDefault(id);

    [LoggerMessage(3035, LogLevel.Warning, "The queue took no ticket in time, job {Job}; unhealthy: {Cells}.")]
    private partial void LogUnavailable(Guid job, string cells);

    [LoggerMessage(3032, LogLevel.Warning, "Worker {Worker} brought what is no outcome, job {Job}; others try.")]
    private partial void LogInvalidOutcome(Guid job, string worker);
}
