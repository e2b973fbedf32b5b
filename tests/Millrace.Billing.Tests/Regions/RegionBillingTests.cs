using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Testing;
using static Millrace.Billing.Tests.Regions.RegionsFixture;

namespace Millrace.Billing.Tests.Regions;

/// <summary>
/// Tests one invoice over several regions. The plan costs 10 EUR, includes 10 results and charges 1 EUR for each
/// further result, so an invoice's total equals the number of results if the included units are counted once.
/// </summary>
public sealed class RegionBillingTests : IDisposable
{
    private readonly RegionsFixture _regions = new();

    public void Dispose() => _regions.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Bill_WithTheSameRecorderInTwoRegions_WritesOneInvoice(bool hasOwnStore)
    {
        if (hasOwnStore) _regions.Store = new MemoryObjectStore();
        Deliver(_regions.Eu, "eu", 100);
        Deliver(_regions.Us, "us", 82);

        Assert.Equal("182.00", await _regions.GetInvoiceTotalAsync());
        Assert.Equal(["billing/claim.json"], _regions.Us.Keys.Where(key => key[0] == 'b'));
    }

    [Fact]
    public async Task Bill_WithTheSameJobIdInTwoRegions_CountsBothJobs()
    {
        foreach (var (store, name) in new[] { (_regions.Eu, "eu"), (_regions.Us, "us") })
        {
            new TestRecorder("worker-1", Start, name)
                .Record("acme", Start, results: 15, with: record => record with { Lane = Lane.Bulk })
                .ShipAndCheckpoint(store, End);
        }

        Assert.Equal("30.00", await _regions.GetInvoiceTotalAsync());
    }

    [Fact]
    public async Task Bill_WhenRecordsAreCreatedAfterSealing_CountsEarlierUsageOnce()
    {
        var records = _regions.Records.ConvertAll(record => record with { CreatedAt = End });
        _regions.Records.Clear();
        Deliver(_regions.Eu, "local", 100);
        Deliver(_regions.Us, "us", 82);
        Assert.Equal(100, (await _regions.SealAsync()).Sealing!.Answers);
        Assert.DoesNotContain("billing/claim.json", _regions.Eu.Keys);

        _regions.Records.AddRange(records);

        Assert.Equal("182.00", await _regions.GetInvoiceTotalAsync());
    }

    [Fact]
    public async Task Seal_BeforeAnEmptyRegionWasCreated_DoesNotWait()
    {
        _regions.Records[1] = _regions.Records[1] with { CreatedAt = Start.AddMinutes(90) };
        Deliver(_regions.Eu, "eu", 100);

        var report = await _regions.SealAsync();

        Assert.Equal(1, report.Sealing!.Hours);
        Assert.Contains("region us", Assert.Single(report.Failures), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bill_WhenTwoRecordsNameOneStore_WaitsForUsageOfBothAndCountsItOnce()
    {
        _regions.Records.Add(new("ap", _regions.Us, null, Start.AddSeconds(2), null));
        Deliver(_regions.Eu, "eu", 100);
        Deliver(_regions.Us, "us", 70);
        Assert.Contains("region ap", Assert.Single((await _regions.SealAsync()).Failures), StringComparison.Ordinal);

        new TestRecorder("edge-2", Start, "ap").Records("acme", Start, TimeSpan.FromHours(1), 12)
            .ShipAndCheckpoint(_regions.Us, End);

        Assert.Equal("182.00", await _regions.GetInvoiceTotalAsync());
    }

    [Fact]
    public async Task Seal_WhenUsageWasCopiedBetweenStores_DoesNotCountItTwice()
    {
        Deliver(_regions.Eu, "us", 82);
        Deliver(_regions.Us, "us", 82);

        var report = await _regions.SealAsync();

        Assert.Equal(0, report.Sealing!.Answers);
        Assert.NotEmpty(report.Failures);
    }

    [Theory]
    [InlineData("the other region's store")]
    [InlineData("the other region's store, without records")]
    [InlineData("a new store")]
    [InlineData("the other region's store, before the first claim")]
    public async Task Seal_InASecondBillingService_IsRejected(string where)
    {
        Deliver(_regions.Eu, "eu", 100);
        Deliver(_regions.Us, "us", 82);
        var records = _regions.Records.ToList();
        if (where.EndsWith("claim", StringComparison.Ordinal)) _regions.Records.Clear();
        await _regions.SealAsync();
        _regions.Records.Clear();
        if (!where.EndsWith("records", StringComparison.Ordinal)) _regions.Records.AddRange(records);
        _regions.Store = where == "a new store" ? new MemoryObjectStore() : _regions.Us;
        var before = _regions.Store.Keys;

        await Assert.ThrowsAsync<InvalidDataException>(_regions.SealAsync);

        Assert.Equal(before, _regions.Store.Keys);
    }

    [Fact]
    public async Task Bill_WhenRepeatedWithoutAnyRegion_ReproducesTheReport()
    {
        Deliver(_regions.Eu, "eu", 100);
        Deliver(_regions.Us, "us", 82);
        await _regions.SealAsync();
        var first = await _regions.BillAsync();
        _regions.Records.Clear();

        var second = await _regions.BillAsync();

        Assert.Empty(second.Failures);
        Assert.Equal(first.Lines, second.Lines);
    }

    [Theory]
    [InlineData(true, "182 responses, 0 differences", 0)]
    [InlineData(false, "0 responses, 0 differences", 1)]
    public async Task Reconcile_UsesEveryLedgerOrReportsTheMissingOne(bool hasLedger, string summary, int failures)
    {
        var (eu, us) = (new MemoryUsageLedger(), new MemoryUsageLedger());
        _regions.Records[0] = _regions.Records[0] with { Ledger = eu };
        _regions.Records[1] = _regions.Records[1] with { Ledger = hasLedger ? us : null };
        await eu.PutAsync(Deliver(_regions.Eu, "eu", 100).ToBatch(), Cancel);
        await us.PutAsync(Deliver(_regions.Us, "us", 82).ToBatch(), Cancel);
        await _regions.SealAsync();

        var report = await _regions.RunAsync(service => service.ReconcileAsync(Month("2026-11"), Cancel));

        Assert.Contains(summary, report.Lines[0], StringComparison.Ordinal);
        Assert.Equal(failures, report.Failures.Count);
    }

    [Fact]
    public async Task Archive_MovesEachRegionsUsageAndRestoresItToTheSameStore()
    {
        Deliver(_regions.Eu, "eu", 100);
        Deliver(_regions.Us, "us", 82);
        await _regions.GetInvoiceTotalAsync();
        var (eu, us) = (ReadRaw(_regions.Eu), ReadRaw(_regions.Us));
        _regions.SetTime(End.AddDays(100));

        Assert.Empty((await _regions.RunAsync(service => service.ArchiveAsync(Cancel))).Failures);
        Assert.Empty(ReadRaw(_regions.Eu).Concat(ReadRaw(_regions.Us)));
        Disconnect(_regions.Us);
        Assert.Single((await _regions.RunAsync(service => service.ArchiveAsync(Cancel))).Failures);
        Assert.Single((await RestoreAsync()).Failures);
        Assert.Equal(eu, ReadRaw(_regions.Eu));
        _regions.Us.Heal();
        Assert.Empty((await RestoreAsync()).Failures);
        Assert.Equal(us, ReadRaw(_regions.Us));
    }

    private Task<BillingReport> RestoreAsync() =>
        _regions.RunAsync(service => service.RestoreAsync("2026-11-30", "2026-11-30", Cancel));

    private static List<string> ReadRaw(MemoryObjectStore store) =>
    [
        .. store.Keys.Where(key => key.StartsWith("usage/raw/", StringComparison.Ordinal))
            .Select(key => key + Convert.ToBase64String(store.Bytes(ObjectKey.Parse(key))!)),
    ];
}
