using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Metering.Journal;

namespace Millrace.Metering;

/// <summary>
/// Operational metrics of the <c>Millrace.Metering</c> meter. The metrics contain no tenant names and are never used
/// for billing.
/// </summary>
public sealed class MeteringMetrics
{
    private readonly Meter _meter;
    private readonly Counter<long> _failures;
    private readonly Counter<long> _shipped;
    private readonly Counter<long> _lost;
    private readonly Counter<long> _dropped;
    private readonly Histogram<double> _shipments;
    private double _clockOffset = double.NaN;

    public MeteringMetrics(IMeterFactory factory)
    {
        _meter = factory.Create("Millrace.Metering");
        _failures = _meter.CreateCounter<long>(
            "millrace.metering.failures", "{failure}",
            "Failures to write usage records to disk or to upload them, by operation.")
            .InitializeToZero("act", "make room", "flush", "take a record", "ledger", "raw");
        _shipped = _meter.CreateCounter<long>(
            "millrace.metering.shipped", "{record}",
            "Usage records uploaded, by destination (usage ledger or object store).")
            .InitializeToZero("store", "ledger", "raw");
        _lost = _meter.CreateCounter<long>(
            "millrace.metering.lost", "{record}",
            "Usage records that could not be read from the journal.").InitializeToZero();
        _dropped = _meter.CreateCounter<long>(
            "millrace.metering.spared", "{record}",
            "Usage records that were never sent to the usage ledger because it was unavailable for too long.")
            .InitializeToZero("store", "ledger");
        _shipments = _meter.CreateHistogram<double>(
            "millrace.metering.shipment.duration", "s", "Duration of usage record uploads, by destination.");
        _meter.CreateObservableGauge("millrace.metering.clock.offset", ObserveClockOffset, "s",
            "How far the object store's clock is ahead of the local clock.");
    }

    internal void Observe(UsageJournal journal)
    {
        _meter.CreateObservableCounter(
            "millrace.metering.records", () => journal.Written, "{record}", "Usage records written since startup.");
        _meter.CreateObservableGauge(
            "millrace.metering.journal.bytes", () => journal.Bytes, "By", "Total size of the usage journal files.");
        _meter.CreateObservableGauge(
            "millrace.metering.held", () => journal.BufferedCount, "{record}",
            "Usage records buffered in memory because the disk is failing.");
    }

    internal void ObserveAge(string store, Func<TimeSpan> age) => _meter.CreateObservableGauge(
        "millrace.metering.unshipped.age",
        () => new Measurement<double>(age().TotalSeconds, new KeyValuePair<string, object?>("store", store)), "s",
        "Age of the oldest usage record that has not been uploaded yet, by destination.");

    internal void RecordFailure(string act) => _failures.Add(1, new KeyValuePair<string, object?>("act", act));

    internal void RecordLost(long records) => _lost.Add(records);

    internal void RecordDropped(string store, long records) =>
        _dropped.Add(records, new KeyValuePair<string, object?>("store", store));

    internal void RecordShipment(string store, long records, TimeSpan time)
    {
        var tag = new KeyValuePair<string, object?>("store", store);
        _shipped.Add(records, tag);
        _shipments.Record(time.TotalSeconds, tag);
    }

    internal void SetClockOffset(TimeSpan offset) => Volatile.Write(ref _clockOffset, offset.TotalSeconds);

    private IEnumerable<Measurement<double>> ObserveClockOffset()
    {
        var offset = Volatile.Read(ref _clockOffset);
        return double.IsNaN(offset) ? [] : [new(offset)];
    }
}
