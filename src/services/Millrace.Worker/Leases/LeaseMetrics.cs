using System.Diagnostics.Metrics;
using Millrace.Core.Availability;
using Millrace.Core.Telemetry;
using Millrace.Core.Tickets;

namespace Millrace.Worker.Leases;

/// <summary>
/// Lease metrics of the <c>Millrace.Worker</c> meter. Outcomes also count toward the availability defined by
/// <see cref="ServiceDefinition.Worker"/>.
/// </summary>
public sealed class LeaseMetrics
{
    private readonly Counter<long> _leases;
    private readonly Histogram<double> _fetch;
    private readonly Histogram<double> _deliver;
    private readonly ResponseCounter _answers;

    public LeaseMetrics(IMeterFactory factory, ResponseCounters answers)
    {
        _answers = answers.GetCounter(ServiceDefinition.Worker);
        var meter = factory.Create("Millrace.Worker");
        _leases = meter.CreateCounter<long>(
            "millrace.worker.leases", "{lease}",
            "Number of queue messages that the worker has finished handling, by request type (lane) and outcome.")
            .InitializeToZero(("lane", "outcome"), GetOutcomeTagValues());
        _fetch = meter.CreateHistogram<double>("millrace.worker.fetch.duration", "s", "Time to fetch a source image.");
        _deliver = meter.CreateHistogram<double>("millrace.worker.deliver.duration", "s", "Time to deliver a result.");
    }

    internal void RecordLeaseOutcome(Lane lane, LeaseOutcome outcome)
    {
        _leases.Add(
            1,
            new KeyValuePair<string, object?>("lane", lane.Name()),
            new KeyValuePair<string, object?>("outcome", ToTagValue(outcome)));
        if (ClassifyOutcome(outcome) is { } kind) _answers.Count(kind);
    }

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
}
