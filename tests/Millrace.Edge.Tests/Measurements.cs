using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Testing;

namespace Millrace.Edge.Tests;

/// <summary>
/// Collects the metrics of one server, so that a test can wait for a measurement instead of sleeping.
/// </summary>
internal sealed class Measurements : IDisposable
{
    private readonly MeterListener _listener;
    private readonly Lock _lock = new();
    private readonly List<(string Name, string Tags)> _all = [];
    private TaskCompletionSource _more = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Measurements(IServiceProvider services)
    {
        var factory = services.GetRequiredService<IMeterFactory>();
        _listener = MeterSample.Listen(factory, instrument => instrument.Meter.Name == "Millrace.Edge", Add);
    }

    /// <summary>
    /// Waits until the instrument records a measurement with all the given tags. Use <c>name=value</c> for a specific
    /// value, or <c>name=</c> for any value.
    /// </summary>
    public async Task UntilAsync(string instrument, params string[] tags)
    {
        while (true)
        {
            Task more;
            lock (_lock)
            {
                if (_all.Any(m => m.Name == instrument && tags.All(tag => HasTag(m.Tags, tag)))) return;
                more = _more.Task;
            }
            await more.WaitAsync(EdgeServer.WaitTimeout, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Waits until a gauge has the given value.</summary>
    public Task UntilGaugeAsync(string instrument, int value) =>
        Wait.UntilAsync(() => GaugeEquals(instrument, $"={value};"), $"the gauge {instrument} has the value {value}");

    public void Dispose() => _listener.Dispose();

    private static bool HasTag(string tags, string tag) =>
        tags.Contains(tag.EndsWith('=') ? tag : tag + ";", StringComparison.Ordinal);

    private bool GaugeEquals(string instrument, string value)
    {
        lock (_lock) _all.RemoveAll(m => m.Name == instrument);
        _listener.RecordObservableInstruments();
        lock (_lock) return _all.Any(m => m.Name == instrument && m.Tags.StartsWith(value, StringComparison.Ordinal));
    }

    private void Add(MeterSample sample)
    {
        var text = $"={sample.Value};" + string.Concat(sample.Tags.Select(tag => $"{tag.Key}={tag.Value};"));
        TaskCompletionSource woken;
        lock (_lock)
        {
            _all.Add((sample.Name, text));
            woken = _more;
            _more = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
        woken.SetResult();
    }
}
