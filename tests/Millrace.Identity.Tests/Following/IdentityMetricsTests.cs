using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Identity.Following;
using Millrace.Testing;

namespace Millrace.Identity.Tests.Following;

public sealed class IdentityMetricsTests
{
    [Fact]
    public void SnapshotCounter_StartsAtZeroForEveryCause()
    {
        using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var factory = services.GetRequiredService<IMeterFactory>();
        var seen = new Dictionary<string, double>();
        using var listener = MeterSample.Listen(factory, one => one.Name == "millrace.identity.snapshots", sample =>
        {
            var cause = (string)sample.Tags[0].Value!;
            seen[cause] = seen.GetValueOrDefault(cause) + sample.Value;
        });
        var known = new IdentityCache(Options.Create(new IdentityOptions()), TimeProvider.System);

        var metrics = new IdentityMetrics(factory, known);

        Assert.Equal(["asked", "mismatch", "old-copy", "removed", "start"], seen.Keys.Order());
        Assert.All(seen.Values, count => Assert.Equal(0, count));
        metrics.RecordSnapshot(SnapshotCause.OldCopy);
        Assert.Equal(1, seen["old-copy"]);
    }

    [Fact]
    public void Gauges_BeforeTheFirstContact_ReportAGrowingAgeAndNoLag()
    {
        using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var (factory, time) = (services.GetRequiredService<IMeterFactory>(), new FakeTimeProvider());
        _ = new IdentityMetrics(factory, new IdentityCache(Options.Create(new IdentityOptions()), time));

        time.Advance(TimeSpan.FromMinutes(3));

        Assert.Equal([180], Gauges.Read(factory, "millrace.identity.age"));
        Assert.Empty(Gauges.Read(factory, "millrace.identity.behind"));
    }
}
