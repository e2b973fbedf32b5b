using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Testing;

namespace Millrace.Metering.Tests;

public sealed class MeteringMetricsTests
{
    [Fact]
    public void ClockOffset_IsReportedOnlyAfterItWasMeasured()
    {
        using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var factory = services.GetRequiredService<IMeterFactory>();
        var metrics = new MeteringMetrics(factory);
        Assert.Empty(Gauges.Read(factory, "millrace.metering.clock.offset"));

        metrics.SetClockOffset(TimeSpan.Zero);

        Assert.Equal([0], Gauges.Read(factory, "millrace.metering.clock.offset"));
    }
}
