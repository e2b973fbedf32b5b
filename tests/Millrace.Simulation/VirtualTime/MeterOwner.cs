using System.Diagnostics.Metrics;

namespace Millrace.Simulation.VirtualTime;

/// <summary>Creates the meters of simulated processes, and disposes them so that a finished run is collected.</summary>
internal abstract class MeterOwner : IMeterFactory
{
    private readonly List<Meter> _meters = [];

    public Meter Create(MeterOptions options)
    {
        _meters.Add(new Meter(options.Name));
        return _meters[^1];
    }

    public void Dispose()
    {
        foreach (var meter in _meters) meter.Dispose();
        GC.SuppressFinalize(this);
    }
}
