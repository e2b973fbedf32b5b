using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;

namespace Millrace.Billing;

/// <summary>
/// Operational metrics of the <c>Millrace.Billing</c> meter. Contains no tenant names or monetary amounts.
/// </summary>
public sealed class BillingMetrics
{
    private const int Unknown = -1;

    private readonly TimeProvider _time;
    private readonly Counter<long> _rounds;
    private readonly Counter<long> _hours;
    private readonly Counter<long> _answers;
    private readonly Histogram<double> _duration;
    private SealingState _sealing;
    private int _complaints = Unknown;
    private int _daysLeft = Unknown;

    public BillingMetrics(IMeterFactory factory, TimeProvider time)
    {
        _time = time;
        // The time at which the next hour is due for sealing is unknown until the first run finishes. Until then,
        // measure the delay from startup, so that the metric also reveals a first run that hangs.
        _sealing = new(0, 0, time.GetUtcNow());
        var meter = factory.Create("Millrace.Billing");
        _rounds = meter.CreateCounter<long>(
            "millrace.billing.rounds", "{round}",
            "Number of runs that finalize (seal) or archive usage, by operation and outcome.")
            .InitializeToZero(
                ("act", "outcome"),
                [("seal", "done"), ("seal", "failed"), ("archive", "done"), ("archive", "failed")]);
        _duration = meter.CreateHistogram<double>(
            "millrace.billing.round.duration", "s",
            "Duration of runs that finalize (seal) or archive usage, by operation.");
        _hours = meter.CreateCounter<long>("millrace.billing.hours", "{hour}",
            "Hours of usage that this process has finalized for billing.")
            .InitializeToZero();
        _answers = meter.CreateCounter<long>(
            "millrace.billing.answers", "{answer}",
            "Number of responses counted in the usage records that this process has finalized for billing.")
            .InitializeToZero();
        RegisterGauges(meter);
    }

    internal void RecordRun(string act, bool isGood, TimeSpan time)
    {
        var tag = new KeyValuePair<string, object?>("act", act);
        _rounds.Add(1, tag, new KeyValuePair<string, object?>("outcome", isGood ? "done" : "failed"));
        _duration.Record(time.TotalSeconds, tag);
        if (isGood) return;
        // A failed run has no report. Its failure is the one problem that is known.
        if (act == "seal") Volatile.Write(ref _complaints, 1);
        else Volatile.Write(ref _daysLeft, Unknown);
    }

    internal void RecordReport(BillingReport report)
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

    private void RegisterGauges(Meter meter)
    {
        meter.CreateObservableGauge("millrace.billing.unsealed.age", GetUnsealedAge, "s",
            "Time since the oldest unfinalized hour of usage was due to be finalized, or 0 if no hour is overdue.");
        meter.CreateObservableGauge("millrace.billing.complaints", () => Observe(ref _complaints), "{complaint}",
            "Number of distinct problems that prevented hourly usage from being finalized in the last run.");
        meter.CreateObservableGauge("millrace.billing.archive.left", () => Observe(ref _daysLeft), "{day}",
            "Number of days that were due for archiving but were skipped in the last run.");
    }

    private static IEnumerable<Measurement<int>> Observe(ref int count)
    {
        var value = Volatile.Read(ref count);
        return value == Unknown ? [] : [new(value)];
    }

    // Returns how long the next hour has been overdue for sealing. The value is computed from the current time, so it
    // keeps increasing while sealing runs fail.
    private double GetUnsealedAge()
    {
        var due = Volatile.Read(ref _sealing).NextDue;
        return due is { } since ? Math.Max(0, (_time.GetUtcNow() - since).TotalSeconds) : 0;
    }
}
