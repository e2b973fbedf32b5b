using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Billing.Archive;
using Millrace.Testing;

namespace Millrace.Billing.Tests;

public sealed class BillingMetricsTests : IDisposable
{
    private static readonly DateTimeOffset Eight = BillingFixture.At("2026-11-25T08:00:00Z");

    private readonly BillingFixture _office = new();
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly MeterTotals _totals;

    public BillingMetricsTests() => _totals = new MeterTotals(Factory);

    private IMeterFactory Factory => _services.GetRequiredService<IMeterFactory>();

    public void Dispose()
    {
        _totals.Dispose();
        _services.Dispose();
        _office.Dispose();
    }

    [Fact]
    public async Task UnsealedAge_WhileARecorderIsBehind_GrowsFromTheDueTime()
    {
        var metrics = new BillingMetrics(Factory, _office.Time);
        using var billing = CreateService();
        var edge = new TestRecorder("edge-1", Eight).Record("acme", Eight.AddMinutes(1));
        edge.ShipAndCheckpoint(_office.Store, Eight.AddMinutes(40));

        _office.Time.SetUtcNow(Eight.AddMinutes(75 + 20));
        metrics.RecordReport(await billing.SealAsync(null, TestContext.Current.CancellationToken));
        Assert.Equal((20 * 60, 1, 0), (this["unsealed.age"], this["complaints"], this["hours"]));
        _office.Time.Advance(TimeSpan.FromMinutes(10));
        Assert.Equal(30 * 60, this["unsealed.age"]);

        edge.ShipAndCheckpoint(_office.Store, Eight.AddMinutes(75), ended: true);
        metrics.RecordReport(await billing.SealAsync(null, TestContext.Current.CancellationToken));

        Assert.Equal((0, 0), (this["unsealed.age"], this["complaints"]));
        Assert.Equal((1, 1), (this["hours"], this["answers"]));
    }

    [Fact]
    public void ProblemGauges_AreZeroOnlyAfterARunWithoutProblems()
    {
        var metrics = new BillingMetrics(Factory, _office.Time);
        Assert.Empty(Gauges.Read(Factory, "millrace.billing.complaints"));
        Assert.Empty(Gauges.Read(Factory, "millrace.billing.archive.left"));
        metrics.RecordReport(new([], []) { Sealing = new(0, 0, null) });
        metrics.RecordReport(new([], []));
        Assert.Equal((0, 0), (this["complaints"], this["archive.left"]));

        metrics.RecordRun("seal", isGood: false, TimeSpan.Zero);
        metrics.RecordRun("archive", isGood: false, TimeSpan.Zero);

        Assert.Equal(1, this["complaints"]);
        Assert.Empty(Gauges.Read(Factory, "millrace.billing.archive.left"));
    }

    private double this[string name] => _totals["millrace.billing." + name];

    private BillingService CreateService() => new(
        _office.Store, null, _office.GetPlanHistory(), null, Options.Create(_office.Options),
        Options.Create(new ArchiveOptions()), _office.Time);
}
