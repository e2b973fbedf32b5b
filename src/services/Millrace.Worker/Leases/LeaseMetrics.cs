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
    private readonly AnswerTally _answers;

    public LeaseMetrics(IMeterFactory factory, LiveAnswers answers)
    {
        _answers = answers.Of(ServiceDefinition.Worker);
        _meter = factory.Create("Millrace.Worker");
        _leases = _meter.CreateCounter<long>(
            "millrace.worker.leases", "{lease}", "Number of finished leases, by lane and outcome.")
            .FromZero(("lane", "outcome"), Ends());
        _strikes = _meter.CreateCounter<long>(
            "millrace.worker.strikes", "{strike}", "Number of strikes recorded against images, by cause.")
            .FromZero("cause", Enum.GetValues<DeathCause>().Select(Name));
        _acquittals = _meter.CreateCounter<long>(
            "millrace.worker.acquittals", "{acquittal}",
            "Number of worker-loss strikes lifted after a successful conversion in a quarantine kernel.")
            .FromZero();
        _fetch = _meter.CreateHistogram<double>("millrace.worker.fetch.duration", "s", "Time to fetch a source image.");
        _deliver = _meter.CreateHistogram<double>("millrace.worker.deliver.duration", "s", "Time to deliver a result.");
    }

    /// <summary>Registers the gauges for lease credit, relative slowness and quarantine kernels in use.</summary>
    internal void Observe(Func<int> credit, Func<double> pace, Func<int> quarantined)
    {
        _meter.CreateObservableGauge(
            "millrace.worker.lease.credit", credit, "{lease}", "Number of tickets the worker may lease concurrently.");
        _meter.CreateObservableGauge(
            "millrace.worker.pace", pace, "1", "Conversion time per megapixel, as a multiple of the fleet median.");
        _meter.CreateObservableGauge(
            "millrace.worker.quarantine.kernels", quarantined, "{kernel}", "Number of quarantine kernels in use.");
    }

    internal void Ended(Lane lane, LeaseOutcome outcome)
    {
        _leases.Add(
            1,
            new KeyValuePair<string, object?>("lane", lane.Name()),
            new KeyValuePair<string, object?>("outcome", Name(outcome)));
        if (KindOf(outcome) is { } kind) _answers.Count(kind);
    }

    internal void Struck(DeathCause cause) =>
        _strikes.Add(1, new KeyValuePair<string, object?>("cause", Name(cause)));

    internal void Acquitted() => _acquittals.Add(1);

    internal void Fetched(TimeSpan time) => _fetch.Record(time.TotalSeconds);

    internal void Delivered(TimeSpan time) => _deliver.Record(time.TotalSeconds);

    private static IEnumerable<(string Lane, string Outcome)> Ends() =>
        from lane in Lanes.All
        from outcome in Enum.GetValues<LeaseOutcome>()
        select (lane.Name(), Name(outcome));

    // Tickets that are requeued or claimed by another worker are counted by the worker that finishes them.
    private static AnswerKind? KindOf(LeaseOutcome outcome) => outcome switch
    {
        LeaseOutcome.Converted or LeaseOutcome.Failed or LeaseOutcome.Quarantined => AnswerKind.Good,
        LeaseOutcome.Faulted => AnswerKind.Bad,
        LeaseOutcome.Expired => AnswerKind.Shed,
        LeaseOutcome.Gone => AnswerKind.Unheard,
        _ => null,
    };

    private static string Name(LeaseOutcome outcome) => outcome switch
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

    private static string Name(DeathCause cause) => cause switch
    {
        DeathCause.Signal => "signal",
        DeathCause.Deadline => "deadline",
        DeathCause.Memory => "memory",
        DeathCause.Protocol => "protocol",
        _ => "worker",
    };
}
