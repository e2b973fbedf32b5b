using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Dispatch;

/// <summary>The instruments of dispatching; tags come from closed sets.</summary>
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

    /// <summary>Makes the instruments.</summary>
    public DispatchMetrics(IMeterFactory meters, Fleet fleet, FirstSightGate gate)
    {
        _meter = meters.Create(EdgeMetrics.MeterName);
        _tickets = _meter.CreateCounter<long>("millrace.dispatch.tickets", "{ticket}", "Tickets enqueued, by lane.")
            .FromZero("lane", Lanes.Images.Select(lane => lane.Name()));
        _retries = _meter.CreateCounter<long>(
            "millrace.dispatch.retries", "{ticket}", "Tickets enqueued again, by cause.")
            .FromZero("cause", "worker_lost", "no_outcome");
        _hedges = _meter.CreateCounter<long>(
            "millrace.dispatch.hedges", "{ticket}", "Second tickets of conversions that take long, by cause.")
            .FromZero("cause", "slow", "overtaken");
        _hedgeWins = _meter.CreateCounter<long>(
            "millrace.dispatch.hedge_wins", "{ticket}", "Hedges whose result came first.").FromZero();
        _expired = _meter.CreateCounter<long>(
            "millrace.dispatch.expired", "{request}", "Requests that nobody answered in time.").FromZero();
        _gateWaits = _meter.CreateCounter<long>(
            "millrace.dispatch.gate_waits", "{request}", "Requests that waited for an equal image's first.").FromZero();
        _lost = _meter.CreateCounter<long>(
            "millrace.dispatch.lost_workers", "{worker}", "Sessions of workers that ended unexpectedly.").FromZero();
        _quarantined = _meter.CreateCounter<long>(
            "millrace.dispatch.quarantined", "{request}", "Requests refused as their image is quarantined.").FromZero();
        _meter.CreateObservableUpDownCounter(
            "millrace.dispatch.workers", () => fleet.Count, "{worker}", "Workers with a session.");
        _meter.CreateObservableUpDownCounter(
            "millrace.dispatch.gate_waiting", () => gate.Waiting, "{request}", "Requests that wait for their first.");
    }

    /// <summary>Adds the gauge of conversions that are open.</summary>
    public void Observe(Func<int> open) => _meter.CreateObservableUpDownCounter(
        "millrace.dispatch.open", open, "{request}", "Conversions that somebody waits for.");

    /// <summary>A ticket goes out.</summary>
    /// <param name="lane">Its lane.</param>
    /// <param name="copy">Which ticket.</param>
    /// <param name="cause">
    /// Why it is enqueued again: worker_lost, no_outcome; of a hedge slow, overtaken; not looked at otherwise.
    /// </param>
    public void Enqueued(Lane lane, TicketCopy copy, string cause)
    {
        _tickets.Add(1, new KeyValuePair<string, object?>("lane", lane.Name()));
        var tag = new KeyValuePair<string, object?>("cause", cause);
        if (copy.IsHedge) _hedges.Add(1, tag);
        else if (copy.Attempt > 1) _retries.Add(1, tag);
    }

    /// <summary>A hedge's result came first.</summary>
    public void HedgeWon() => _hedgeWins.Add(1);

    /// <summary>A request's time ran out.</summary>
    public void Expired() => _expired.Add(1);

    /// <summary>A request waits at the gate.</summary>
    public void WaitedAtGate() => _gateWaits.Add(1);

    /// <summary>A worker was lost.</summary>
    public void LostWorker() => _lost.Add(1);

    /// <summary>A request was refused for its image's deaths.</summary>
    public void RefusedQuarantined() => _quarantined.Add(1);
}
