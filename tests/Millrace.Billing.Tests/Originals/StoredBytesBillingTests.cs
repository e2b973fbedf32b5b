using Microsoft.Extensions.Time.Testing;
using Millrace.Billing.Originals;
using Millrace.Billing.Tests.Regions;
using Millrace.Core.Objects;
using Millrace.Originals;
using Millrace.Testing;

namespace Millrace.Billing.Tests.Originals;

/// <summary>Bills the stored bytes of a tenant that sends no requests. November has 30 days.</summary>
public sealed class StoredBytesBillingTests : IDisposable
{
    /// <summary>A plan file in which 100 stored bytes are included and each additional byte costs 0.01 EUR.</summary>
    public const string Plans = """
        { "plans": { "store": [ { "from": "2020-01-01T00:00:00Z", "currency": "EUR", "charges": [
            { "unit": "StoredBytes", "includedUnits": 100, "perUnits": 1,
              "tiers": [ { "priceMicros": 10000 } ] } ] } ] },
          "tenants": { "hoarder": [ { "plan": "store", "from": "2020-01-01T00:00:00Z" } ] } }
        """;

    private readonly RegionsFixture _regions = new() { PlansText = Plans };

    public StoredBytesBillingTests()
    {
        new TestRecorder("edge-1", RegionsFixture.Start, "eu").WriteCheckpoint(_regions.Eu, RegionsFixture.End);
        new TestRecorder("edge-1", RegionsFixture.Start, "us").WriteCheckpoint(_regions.Us, RegionsFixture.End);
    }

    public void Dispose() => _regions.Dispose();

    [Fact]
    public async Task Bill_ChargesTheAverageDailyPeakOfAllStores()
    {
        _regions.SharedOriginals = new MemoryObjectStore();
        await StoreAsync(_regions.Eu, "2026-10-05T12:00:00Z", 600);
        await StoreAsync(_regions.Eu, "2026-11-10T23:00:00Z", 300);
        await StoreAsync(_regions.Us, "2026-11-30T01:00:00Z", 900);
        await StoreAsync(_regions.Us, "2026-11-30T02:00:00Z", 30);
        await StoreAsync(_regions.SharedOriginals, "2026-11-16T00:00:00Z", 200);
        await StoreAsync(_regions.SharedOriginals, "2026-12-01T00:01:00Z", 9000);

        // (10 × 600 + 20 × 300 + 900 + 15 × 200) / 30 = 530 bytes, of which 100 are included.
        Assert.Equal("4.30", await _regions.GetInvoiceTotalAsync());
    }

    [Fact]
    public async Task Bill_WhenRunAgain_DoesNotNeedTheOriginals()
    {
        await StoreAsync(_regions.Us, "2026-10-05T12:00:00Z", 600);
        Assert.Equal("5.00", await _regions.GetInvoiceTotalAsync());

        RegionsFixture.Disconnect(_regions.Us);

        Assert.Empty((await _regions.BillAsync()).Failures);
    }

    [Fact]
    public async Task Bill_WhenARegionIsDown_FreezesNothingUntilTheRegionIsDeclaredLost()
    {
        await StoreAsync(_regions.Eu, "2026-10-05T12:00:00Z", 200);
        await StoreAsync(_regions.Us, "2026-10-05T12:00:00Z", 600);
        await _regions.SealAsync();
        RegionsFixture.Disconnect(_regions.Us);

        await Assert.ThrowsAsync<IOException>(_regions.BillAsync);
        Assert.Null(_regions.Store.Bytes(BillingKeys.Freeze(RegionsFixture.Month("2026-11"))));

        Assert.Empty((await _regions.DeclareLostAsync("us")).Failures);
        Assert.Empty((await _regions.BillAsync()).Failures);
        Assert.Equal("1.00", _regions.ReadInvoiceTotal());
    }

    [Fact]
    public async Task Bill_WithoutTheSharedStoreThatEdgesUse_Fails()
    {
        var shared = new MemoryObjectStore();
        await StoreAsync(shared, "2026-10-05T12:00:00Z", 600);
        await new OriginalLibraries(_regions.Us, new FakeTimeProvider(), new(shared, "eu"))
            .MarkSharingAsync(TestContext.Current.CancellationToken);
        await _regions.SealAsync();

        await Assert.ThrowsAsync<InvalidDataException>(_regions.BillAsync);

        _regions.SharedOriginals = shared;
        Assert.Equal("5.00", await _regions.GetInvoiceTotalAsync());
    }

    [Fact]
    public async Task Read_WhenTwoClientsReachOneStore_CountsItOnce()
    {
        var cancel = TestContext.Current.CancellationToken;
        await StoreAsync(_regions.Us, "2026-10-05T12:00:00Z", 600);
        _regions.Us.Set(StoreIdentity.Key, "bucket-1"u8.ToArray());
        var alias = new MemoryObjectStore();
        foreach (var key in _regions.Us.Keys.Select(ObjectKey.Parse)) alias.Set(key, _regions.Us.Bytes(key)!);
        _regions.Records.Add(new("us-2", alias, null, RegionsFixture.Start, null));

        var stores = await OriginalStores.OpenAsync(_regions.Eu, null, _regions.Records, RegionsFixture.Start, cancel);

        Assert.Equal(600, (await stores.ReadAsync("hoarder", cancel)).Bytes);
    }

    [Fact]
    public async Task Bill_WhenARegionWasRemoved_ChargesItsOriginalsUntilThatDay()
    {
        await StoreAsync(_regions.Us, "2026-10-05T12:00:00Z", 600);
        _regions.Records[1] = _regions.Records[1] with { RemovedAt = BillingFixture.At("2026-11-15T08:00:00Z") };

        Assert.Equal("2.00", await _regions.GetInvoiceTotalAsync());
    }

    [Fact]
    public async Task Read_AfterTheRegionOfBillingsStoreWasRemoved_OmitsItsOriginals()
    {
        var cancel = TestContext.Current.CancellationToken;
        await StoreAsync(_regions.Eu, "2026-10-05T12:00:00Z", 600);
        await StoreAsync(_regions.Us, "2026-10-05T12:00:00Z", 30);
        await _regions.SealAsync();
        _regions.Records[0] = _regions.Records[0] with { RemovedAt = BillingFixture.At("2026-12-15T08:00:00Z") };

        var stores = await OriginalStores.OpenAsync(
            _regions.Eu, null, _regions.Records, RegionsFixture.Month("2027-01").From, cancel);

        Assert.Equal(30, (await stores.ReadAsync("hoarder", cancel)).GetPeak(new DateOnly(2027, 1, 1)));
    }

    [Fact]
    public async Task Bill_WhenThePlanStartsDuringADay_DoesNotChargeTheIncludedBytes()
    {
        _regions.PlansText = Plans.Replace(
            "\"store\", \"from\": \"2020-01-01T00", "\"store\", \"from\": \"2026-11-15T23", StringComparison.Ordinal);
        await StoreAsync(_regions.Eu, "2026-11-15T23:30:00Z", 100);

        Assert.Equal("0.00", await _regions.GetInvoiceTotalAsync());
    }

    /// <summary>Replaces the only original that the tenant has in a store.</summary>
    internal static Task StoreAsync(IObjectStore store, string time, int bytes) =>
        new OriginalLibrary(store, new FakeTimeProvider(BillingFixture.At(time)))
            .PutAsync(
                "hoarder", new OriginalUpload("a.jpg", new byte[bytes], "jpeg", "image/jpeg", 1, 1),
                WriteConditions.None, TestContext.Current.CancellationToken);
}
