using Millrace.Core.Objects;
using Millrace.Testing;
using static Millrace.Billing.Tests.Regions.RegionsFixture;

namespace Millrace.Billing.Tests.Regions;

/// <summary>Tests regions that join with earlier usage or with a wrong record.</summary>
public sealed class RegionJoinTests : IDisposable
{
    private readonly RegionsFixture _regions = new();
    private readonly TestRecorder _eu;

    public RegionJoinTests() => _eu = Deliver(_regions.Eu, "eu", 100);

    public void Dispose() => _regions.Dispose();

    [Fact]
    public async Task Bill_WithUsageBeforeTheFirstBilledMonth_ReportsItAndWritesTheInvoices()
    {
        await JoinAfterNovemberIsBilledAsync();
        var (october, january) = (End.AddDays(-32), End.AddMonths(1));
        var us = new TestRecorder("edge-1", october, "us").Records("acme", october, TimeSpan.FromHours(1), 7);
        us.ShipAndCheckpoint(_regions.Us, End);
        Assert.Equal(7, (await _regions.SealAsync()).Sealing!.Answers);
        us.WriteCheckpoint(_regions.Us, january);
        _eu.WriteCheckpoint(_regions.Eu, january);
        _regions.SetTime(january.AddMinutes(20));
        Assert.Empty((await _regions.SealAsync()).Failures);

        var report = await _regions.RunAsync(service => service.BillAsync(Month("2026-12"), null, null, Cancel));

        Assert.Contains("total EUR: 10.00", report.Lines);
        Assert.Equal(
            "acme has 7 responses in 2026-10, before the first billed month. They are not invoiced.",
            Assert.Single(report.Failures));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(40, true)]
    [InlineData(40, false)]
    public async Task Seal_WhenARegionJoinsWithOldUsage_SealsItOnceAndContinues(int days, bool hasEnded)
    {
        await JoinAfterNovemberIsBilledAsync();
        var (began, next) = (End.AddDays(-days), End.AddHours(1));
        new TestRecorder("edge-1", began, "us").Records("acme", began, TimeSpan.FromHours(2), 8)
            .ShipAndCheckpoint(_regions.Us, hasEnded ? began.AddHours(2) : next, hasEnded);
        new TestRecorder("edge-2", End, "us").WriteCheckpoint(_regions.Us, next);
        Assert.Equal(8, (await _regions.SealAsync()).Sealing!.Answers);
        _eu.WriteCheckpoint(_regions.Eu, next);
        _regions.SetTime(next.AddMinutes(20));

        var report = await _regions.SealAsync();

        Assert.Empty(report.Failures);
        Assert.Equal((1, 0L), (report.Sealing!.Hours, report.Sealing.Answers));
    }

    [Fact]
    public async Task Seal_WithAFaultyOldSegment_ScansTheBacklogUntilItIsSealed()
    {
        await JoinAfterNovemberIsBilledAsync();
        var began = End.AddDays(-40);
        var us = new TestRecorder("edge-1", began, "us").Records("acme", began, TimeSpan.FromHours(2), 8);
        var key = us.ShipAndCheckpoint(_regions.Us, End)[0];
        var bytes = _regions.Us.Bytes(key)!;
        await _regions.Us.DeleteAsync(key, Cancel);
        Assert.Single((await _regions.SealAsync()).Failures);

        _regions.Us.Set(key, bytes);
        Assert.Equal(4, (await _regions.SealAsync()).Sealing!.Answers);

        us.Record("acme", began).Ship(_regions.Us);
        Assert.Equal(0, (await _regions.SealAsync()).Sealing!.Hours);
    }

    [Theory]
    [InlineData("us", "shared")]
    [InlineData("us", "empty")]
    [InlineData("ap", "shared, with a separate billing store")]
    public async Task Seal_AfterAWrongRecordIsCorrected_BillsTheRightStore(string name, string wrong)
    {
        if (wrong.EndsWith("store", StringComparison.Ordinal)) _regions.Store = new MemoryObjectStore();
        var store = wrong == "empty" ? new MemoryObjectStore() : _regions.Eu;
        Deliver(_regions.Us, name, 82);
        _regions.Records[1] = _regions.Records[1] with { Name = name, Store = store };
        Assert.NotEmpty((await _regions.SealAsync()).Failures);

        _regions.Records[1] = _regions.Records[1] with { Store = _regions.Us };

        Assert.Equal("182.00", await _regions.GetInvoiceTotalAsync());
        if (wrong == "empty") Assert.Null(store.Bytes(ObjectKey.Parse("billing/claim.json")));
    }

    private async Task JoinAfterNovemberIsBilledAsync()
    {
        var us = _regions.Records[1];
        _regions.Records.RemoveAt(1);
        Assert.Equal("100.00", await _regions.GetInvoiceTotalAsync());
        _regions.Records.Add(us with { CreatedAt = End.AddMinutes(10) });
    }
}
