using System.Diagnostics.Metrics;

namespace Millrace.Bench;

/// <summary>Creates meters that have no listeners.</summary>
internal sealed class BenchMeters : IMeterFactory
{
    public Meter Create(MeterOptions options) => new(options);

    public void Dispose()
    {
    }
}
