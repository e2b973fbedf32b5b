using System.Diagnostics.Metrics;
using Millrace.Core.Availability;
using Millrace.Core.Poison;
using Millrace.Core.Telemetry;
using Millrace.Core.Tickets;

namespace Millrace.Worker.Leases;

/// <summary>
/// Lease metrics of the <c>Millrace.Worker</c> meter. Outcomes also count toward the availability defined by
/// <see cref="ServiceDefinition.Worker"/>.
/// </summary>
public sealed class LeaseMetrics
{
    private readonly Meter _meter;
    private readonly Counter<long> _leases;
    private readonly Counter<long> _strikes;
    private readonly Counter<long> _acquittals;
    private readonly Histogram<double> _fetch;
    private readonly Histogram<double> _deliver;
    private readonly ResponseCounter _answers;

    public LeaseMetrics(IMeterFactory factory, ResponseCounters answers)
    {
        _answers = answers.GetCounter(ServiceDefinition.Worker);
        _meter = factory.Create("Millrace.Worker");
        _leases = _meter.CreateCounter<long>(
            "millrace.worker.leases", "{lease}",
            "Number of queue messages that the worker has finished handling, by request type (lane) and outcome.")
            .InitializeToZero(("lane", "outcome"), GetOutcomeTagValues());
        _strikes = _meter.CreateCounter<long>(
            "millrace.worker.strikes", "{strike}", "Number of crashes attributed to source images, by cause.")
            .InitializeToZero("cause", Enum.GetValues<CrashCause>().Select(ToTagValue));
        _acquittals = _meter.CreateCounter<long>(
            "millrace.worker.acquittals", "{acquittal}",
            "Number of times an image suspected of crashing a worker was later converted successfully in an "
            + "isolated process.")
            .InitializeToZero();
        _fetch = _meter.CreateHistogram<double>("millrace.worker.fetch.duration", "s", "Time to fetch a source image.");
        _deliver = _meter.CreateHistogram<double>("millrace.worker.deliver.duration", "s", "Time to deliver a result.");
    }

    /// <summary>Registers the gauges for lease credit, relative slowness and quarantine kernels in use.</summary>
    internal void Observe(Func<int> credit, Func<double> pace, Func<int> quarantined)
    {
        _meter.CreateObservableGauge(
            "millrace.worker.lease.credit", credit, "{lease}",
            "Maximum number of conversions that the worker may take from the queue at a time.");
        _meter.CreateObservableGauge(
            "millrace.worker.pace", pace, "1",
            "This worker's conversion time per megapixel, divided by the median of all workers.");
        _meter.CreateObservableGauge(
            "millrace.worker.quarantine.kernels", quarantined, "{kernel}",
            "Number of isolated decoder processes (quarantine kernels) that are converting images suspected "
            + "of causing crashes.");
    }

    internal void RecordLeaseOutcome(Lane lane, LeaseOutcome outcome)
    {
        _leases.Add(
            1,
            new KeyValuePair<string, object?>("lane", lane.Name()),
            new KeyValuePair<string, object?>("outcome", ToTagValue(outcome)));
        if (ClassifyOutcome(outcome) is { } kind) _answers.Count(kind);
    }

    internal void RecordStrike(CrashCause cause) =>
        _strikes.Add(1, new KeyValuePair<string, object?>("cause", ToTagValue(cause)));

    internal void RecordAcquittal() => _acquittals.Add(1);

    internal void RecordFetch(TimeSpan time) => _fetch.Record(time.TotalSeconds);

    internal void RecordDelivery(TimeSpan time) => _deliver.Record(time.TotalSeconds);

    private static IEnumerable<(string Lane, string Outcome)> GetOutcomeTagValues() =>
        from lane in Lanes.All
        from outcome in Enum.GetValues<LeaseOutcome>()
        select (lane.Name(), ToTagValue(outcome));

    // Tickets that are requeued or claimed by another worker are counted by the worker that finishes them.
    private static ResponseKind? ClassifyOutcome(LeaseOutcome outcome) => outcome switch
    {
        LeaseOutcome.Converted or LeaseOutcome.Failed or LeaseOutcome.Quarantined => ResponseKind.Good,
        LeaseOutcome.Faulted => ResponseKind.Bad,
        LeaseOutcome.Expired => ResponseKind.Shed,
        LeaseOutcome.Gone => ResponseKind.Unheard,
        _ => null,
    };

    private static string ToTagValue(LeaseOutcome outcome) => outcome switch
    {
        LeaseOutcome.Converted => "converted",
        LeaseOutcome.Failed => "failed",
        LeaseOutcome.Faulted => "faulted",
        LeaseOutcome.Quarantined => "quarantined",
        LeaseOutcome.Gone => "gone",
        LeaseOutcome.Taken => "taken",
        LeaseOutcome.Later => "later",
        LeaseOutcome.Expired => "expired",
        _ => "released",
    };

    private static string ToTagValue(CrashCause cause) => cause switch
    {
        CrashCause.Signal => "signal",
        CrashCause.Deadline => "deadline",
        CrashCause.Memory => "memory",
        CrashCause.Protocol => "protocol",
        _ => "worker",
    };
}
