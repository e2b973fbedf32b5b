using System.Diagnostics.Metrics;

namespace Millrace.Testing;

/// <summary>A minimal meter factory that avoids the startup cost of a dependency injection container.</summary>
internal sealed class NoMeters : IMeterFactory
{
    public Meter Create(MeterOptions options) => new(options);

    public void Dispose()
    {
    }
}
