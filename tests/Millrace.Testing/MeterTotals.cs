using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Millrace.Testing;

/// <summary>Sums what the counters of a meter factory record. Gauges are read on access.</summary>
internal sealed class MeterTotals : IDisposable
{
    private readonly ConcurrentQueue<MeterSample> _samples = new();
    private readonly IMeterFactory _meters;
    private readonly MeterListener _listener;

    public MeterTotals(IMeterFactory meters)
    {
        _meters = meters;
        _listener = MeterSample.Listen(meters, instrument => !instrument.IsObservable, _samples.Enqueue);
    }

    /// <summary>Returns the total of an instrument, and fails if the instrument has no measurement.</summary>
    public double this[string name, string? tagValue = null]
    {
        get
        {
            var values = ReadRecorded(name, tagValue);
            if (values.Count == 0) values = Gauges.Read(_meters, name, tagValue);
            Assert.True(values.Count > 0, $"{name} has no measurement.");
            return values.Sum();
        }
    }

    /// <summary>Returns the total of a counter, which is 0 before its first measurement.</summary>
    public double Count(string name) => ReadRecorded(name, null).Sum();

    public void Dispose() => _listener.Dispose();

    private List<double> ReadRecorded(string name, string? tagValue) =>
        [.. _samples.Where(sample => sample.Matches(name, tagValue)).Select(sample => sample.Value)];
}
