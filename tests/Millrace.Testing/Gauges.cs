using System.Diagnostics.Metrics;

namespace Millrace.Testing;

/// <summary>Reads observable instruments, as a scrape does.</summary>
internal static class Gauges
{
    /// <summary>Returns the current values of a gauge, optionally only those that have a tag with a value.</summary>
    public static List<double> Read(IMeterFactory meters, string name, string? tagValue = null)
    {
        var samples = new List<MeterSample>();
        using var listener = MeterSample.Listen(meters, instrument => instrument.Name == name, samples.Add);
        listener.RecordObservableInstruments();
        return [.. samples.Where(sample => sample.Matches(name, tagValue)).Select(sample => sample.Value)];
    }
}
