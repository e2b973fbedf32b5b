using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;

namespace Millrace.Billing;

/// <summary>How billing goes, for operators: meter <c>Millrace.Billing</c>. No tenant, and no money.</summary>
public sealed class BillingMetrics
{
    private readonly TimeProvider _time;
    private readonly Counter<long> _rounds;
    private readonly Counter<long> _hours;
    private readonly Counter<long> _answers;
    private readonly Histogram<double> _duration;
    private SealingState _sealing;
    private int _complaints;
    private int _daysLeft;

    /// <summary>Makes the instruments.</summary>
    public BillingMetrics(IMeterFactory factory, TimeProvider time)
    {
        _time = time;
        // Until a first round has ended nothing is known: it counts from now on, so that one that never ends is seen.
        _sealing = new(0, 0, time.GetUtcNow());
        var meter = factory.Create("Millrace.Billing");
        _rounds = meter.CreateCounter<long>(
            "millrace.billing.rounds", "{round}", "Rounds of sealing and archiving, by act and outcome.")
            .FromZero(
                ("act", "outcome"),
                [("seal", "done"), ("seal", "failed"), ("archive", "done"), ("archive", "failed")]);
        _duration = meter.CreateHistogram<double>(
            "millrace.billing.round.duration", "s", "Time that a round took, by act.");
        _hours = meter.CreateCounter<long>("millrace.billing.hours", "{hour}", "Hours that this process sealed.")
            .FromZero();
        _answers = meter.CreateCounter<long>(
            "millrace.billing.answers", "{answer}", "Answers in the hours that this process sealed.").FromZero();
        Observe(meter);
    }

    internal void Ended(string act, bool isGood, TimeSpan time)
    {
        var tag = new KeyValuePair<string, object?>("act", act);
        _rounds.Add(1, tag, new KeyValuePair<string, object?>("outcome", isGood ? "done" : "failed"));
        _duration.Record(time.TotalSeconds, tag);
    }

    internal void Told(BillingReport report)
    {
        if (report.Sealing is not { } sealing)
        {
            Volatile.Write(ref _daysLeft, report.Failures.Count);
            return;
        }
        _hours.Add(sealing.Hours);
        _answers.Add(sealing.Answers);
        Volatile.Write(ref _sealing, sealing);
        Volatile.Write(ref _complaints, report.Failures.Count);
    }

    private void Observe(Meter meter)
    {
        meter.CreateObservableGauge("millrace.billing.unsealed.age", UnsealedAge, "s",
            "How long the next hour could have been sealed already; 0 when it is not due.");
        meter.CreateObservableGauge("millrace.billing.complaints", () => Volatile.Read(ref _complaints), "{complaint}",
            "What keeps hours from being sealed, as of the last round: reasons, not hours.");
        meter.CreateObservableGauge("millrace.billing.archive.left", () => Volatile.Read(ref _daysLeft), "{day}",
            "Days that are old enough for the archive and could not be packed, as of the last round.");
    }

    // By the clock and not by the last round: it grows while rounds fail too.
    private double UnsealedAge()
    {
        var due = Volatile.Read(ref _sealing).NextDue;
        return due is { } since ? Math.Max(0, (_time.GetUtcNow() - since).TotalSeconds) : 0;
    }
}
