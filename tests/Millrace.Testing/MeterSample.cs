using System.Diagnostics.Metrics;

namespace Millrace.Testing;

/// <summary>One measurement of an instrument.</summary>
internal sealed record MeterSample(string Name, double Value, KeyValuePair<string, object?>[] Tags)
{
    /// <summary>Starts a listener that reports the measurements of the selected instruments of one factory.</summary>
    public static MeterListener Listen(IMeterFactory meters, Func<Instrument, bool> select, Action<MeterSample> report)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, to) =>
            {
                if (instrument.Meter.Scope == meters && select(instrument)) to.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<int>((source, value, tags, _) => Report(source, value, tags));
        listener.SetMeasurementEventCallback<long>((source, value, tags, _) => Report(source, value, tags));
        listener.SetMeasurementEventCallback<double>((source, value, tags, _) => Report(source, value, tags));
        listener.Start();
        return listener;

        void Report(Instrument source, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
            report(new MeterSample(source.Name, value, tags.ToArray()));
    }

    public bool Matches(string name, string? tagValue) =>
        Name == name && (tagValue is null || Array.Exists(Tags, tag => tagValue.Equals(tag.Value)));
}
