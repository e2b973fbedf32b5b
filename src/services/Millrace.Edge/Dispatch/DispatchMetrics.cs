using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Dispatch;

/// <summary>Dispatch metrics. Tag values come from fixed sets.</summary>
internal sealed class DispatchMetrics
{
    private readonly Meter _meter;
    private readonly Counter<long> _tickets;
    private readonly Counter<long> _retries;
    private readonly Counter<long> _hedges;
    private readonly Counter<long> _hedgeWins;
    private readonly Counter<long> _expired;
    private readonly Counter<long> _gateWaits;
    private readonly Counter<long> _lost;
    private readonly Counter<long> _quarantined;
    private readonly Counter<long> _held;

    public DispatchMetrics(IMeterFactory meters, Fleet fleet, FirstSightGate gate)
    {
        _meter = meters.Create(EdgeMetrics.MeterName);
        _tickets = _meter.CreateCounter<long>("millrace.dispatch.tickets", "{ticket}", "Tickets enqueued, by lane.")
            .InitializeToZero("lane", Lanes.Images.Select(lane => lane.Name()));
        _retries = _meter.CreateCounter<long>(
            "millrace.dispatch.retries", "{ticket}", "Conversions that were queued again for a retry, by cause.")
            .InitializeToZero("cause", "worker_lost", "no_outcome");
        _hedges = _meter.CreateCounter<long>(
            "millrace.dispatch.hedges", "{ticket}",
            "Duplicate (hedged) attempts queued for slow or delayed conversions, by cause.")
            .InitializeToZero("cause", "slow", "overtaken");
        _hedgeWins = _meter.CreateCounter<long>(
            "millrace.dispatch.hedge_wins", "{ticket}",
            "Duplicate (hedged) conversion attempts that finished before the original attempt.").InitializeToZero();
        _expired = _meter.CreateCounter<long>(
            "millrace.dispatch.expired", "{request}", "Requests that timed out without a result.").InitializeToZero();
        _gateWaits = _meter.CreateCounter<long>(
            "millrace.dispatch.gate_waits", "{request}",
            "Requests that waited for another request to convert the same image first.").InitializeToZero();
        _lost = _meter.CreateCounter<long>(
            "millrace.dispatch.lost_workers", "{worker}",
            "Worker sessions that ended unexpectedly.").InitializeToZero();
        _quarantined = _meter.CreateCounter<long>(
            "millrace.dispatch.quarantined", "{request}",
            "Requests rejected because the image is quarantined.").InitializeToZero();
        _held = _meter.CreateCounter<long>(
            "millrace.dispatch.held", "{request}",
            "Requests rejected because the image is on hold.").InitializeToZero();
        _meter.CreateObservableUpDownCounter(
            "millrace.dispatch.workers", () => fleet.Count, "{worker}", "Workers connected to this edge.");
        _meter.CreateObservableUpDownCounter(
            "millrace.dispatch.gate_waiting", () => gate.Waiting, "{request}",
            "Requests currently waiting for another request to convert the same image first.");
    }

    /// <summary>Registers the gauge of conversions in flight.</summary>
    public void Observe(Func<int> open) => _meter.CreateObservableUpDownCounter(
        "millrace.dispatch.open", open, "{request}", "Conversions in flight.");

    /// <summary>Counts an enqueued ticket.</summary>
    public void Enqueued(Lane lane, TicketCause cause)
    {
        _tickets.Add(1, new KeyValuePair<string, object?>("lane", lane.Name()));
        var (counter, tag) = cause switch
        {
            TicketCause.WorkerLost => (_retries, "worker_lost"),
            TicketCause.NoOutcome => (_retries, "no_outcome"),
            TicketCause.Slow => (_hedges, "slow"),
            TicketCause.Overtaken => (_hedges, "overtaken"),
            _ => (null, null),
        };
        counter?.Add(1, new KeyValuePair<string, object?>("cause", tag));
    }

    /// <summary>Counts a hedge that finished before the original ticket.</summary>
    public void HedgeWon() => _hedgeWins.Add(1);

    /// <summary>Counts a request that timed out.</summary>
    public void Expired() => _expired.Add(1);

    /// <summary>Counts a request that had to wait for the first conversion of an identical image.</summary>
    public void WaitedAtGate() => _gateWaits.Add(1);

    /// <summary>Counts a lost worker.</summary>
    public void LostWorker() => _lost.Add(1);

    /// <summary>Counts a request that was rejected because its image is quarantined.</summary>
    public void RejectedQuarantined() => _quarantined.Add(1);

    /// <summary>Counts a request that was rejected because its image is on hold.</summary>
    public void RejectedHeld() => _held.Add(1);
}
