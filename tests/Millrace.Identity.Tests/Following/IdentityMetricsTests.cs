using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Identity.Following;

namespace Millrace.Identity.Tests.Following;

public sealed class IdentityMetricsTests
{
    [Fact]
    public void SnapshotCounter_StartsAtZeroForEveryCause()
    {
        using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var factory = services.GetRequiredService<IMeterFactory>();
        var seen = new Dictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, to) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name == "millrace.identity.snapshots")
                to.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) =>
        {
            var cause = (string)tags[0].Value!;
            seen[cause] = seen.GetValueOrDefault(cause) + value;
        });
        listener.Start();
        var known = new IdentityCache(Options.Create(new IdentityOptions()), TimeProvider.System);

        var metrics = new IdentityMetrics(factory, known);

        Assert.Equal(["asked", "mismatch", "old-copy", "removed", "start"], seen.Keys.Order());
        Assert.All(seen.Values, count => Assert.Equal(0, count));
        metrics.RecordSnapshot(SnapshotCause.OldCopy);
        Assert.Equal(1, seen["old-copy"]);
    }
}
