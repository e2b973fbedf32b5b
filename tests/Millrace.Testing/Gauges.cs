using System.Diagnostics.Metrics;

namespace Millrace.Testing;

/// <summary>Reads observable instruments, as a scrape does.</summary>
internal static class Gauges
{
    /// <summary>Returns the current values of a gauge, optionally only those that have a tag with a value.</summary>
    public static List<double> Read(IMeterFactory meters, string name, string? tagValue = null)
    {
        var values = new List<double>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, to) =>
        {
            if (instrument.Meter.Scope == meters && instrument.Name == name) to.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((_, value, tags, _) => Add(value, tags));
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => Add(value, tags));
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) => Add(value, tags));
        listener.Start();
        listener.RecordObservableInstruments();
        return values;

        void Add(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (tagValue is null || Array.Exists(tags.ToArray(), tag => tagValue.Equals(tag.Value))) values.Add(value);
        }
    }
}
