using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Millrace.Billing.Archive;
using Millrace.Billing.Regions;
using Millrace.Billing.Reports;
using Millrace.Core.Objects;
using Millrace.Testing;

namespace Millrace.Billing.Tests.Regions;

/// <summary>
/// Two regions on the last evening of November 2026. Billing uses the store of region <c>eu</c>. Each operation runs in
/// a new service, as a command does.
/// </summary>
internal sealed class RegionsFixture : IBillingRegions, IDisposable
{
    public static readonly DateTimeOffset Start = BillingFixture.At("2026-11-30T22:00:00Z");
    public static readonly DateTimeOffset End = BillingFixture.At("2026-12-01T00:00:00Z");

    private readonly BillingFixture _billing = new();
    private readonly MemoryObjectStore _cold = new();

    public RegionsFixture()
    {
        _billing.Time.SetUtcNow(End.AddMinutes(20));
        (Eu, Us) = (new(_billing.Time), new(_billing.Time));
        Store = Eu;
        Records = [new("eu", Eu, null, Start, null), new("us", Us, null, Start.AddSeconds(1), null)];
    }

    public MemoryObjectStore Eu { get; }

    public MemoryObjectStore Us { get; }

    /// <summary>The store in billing's settings.</summary>
    public MemoryObjectStore Store { get; set; }

    public MemoryObjectStore? SharedOriginals { get; set; }

    public List<BillingRegion> Records { get; }

    public string PlansText
    {
        get => _billing.PlansText;
        set => _billing.PlansText = value;
    }

    /// <summary>
    /// Delivers conversions in the first hour, from a recorder that has the same name in every region.
    /// </summary>
    public static TestRecorder Deliver(MemoryObjectStore store, string region, int count)
    {
        var edge = new TestRecorder("edge-1", Start, region).Records("acme", Start, TimeSpan.FromHours(1), count);
        edge.ShipAndCheckpoint(store, End);
        return edge;
    }

    public static void Disconnect(MemoryObjectStore store) => store.Failure = new(0, Happens: false, Lasts: true);

    public static Period Month(string text) => Period.TryParse(text, out var period) ? period : default;

    public Task<IReadOnlyList<BillingRegion>> ListAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<BillingRegion>>(Records);

    public void SetTime(DateTimeOffset time) => _billing.Time.SetUtcNow(time);

    public async Task<BillingReport> RunAsync(Func<BillingService, Task<BillingReport>> operation)
    {
        using var service = new BillingService(
            Store, null, _billing.GetPlanHistory(), new ColdStore(_cold), Options.Create(_billing.Options),
            Options.Create(new ArchiveOptions()), _billing.Time, this, SharedOriginals);
        return await operation(service);
    }

    /// <summary>Creates the reports of a management service whose clock shows the given time.</summary>
    public BillingReports CreateReports(string now) => new(
        new ReportSources(Store, new("local", null, null), this, _billing.GetPlanHistory, SharedOriginals),
        _billing.Options, new FakeTimeProvider(BillingFixture.At(now)), NullLogger<BillingReports>.Instance);

    public Task<BillingReport> SealAsync() => RunAsync(service => service.SealAsync(null, Cancel));

    public Task<BillingReport> GetStatusAsync() => RunAsync(service => service.GetStatusAsync(Cancel));

    public Task<BillingReport> DeclareLostAsync(string region) =>
        RunAsync(service => service.DeclareRegionLostAsync(region, "fire", "ann", Cancel));

    public Task<BillingReport> BillAsync() =>
        RunAsync(service => service.BillAsync(Month("2026-11"), null, null, Cancel));

    /// <summary>Seals and bills November, and returns the total of the only invoice.</summary>
    public async Task<string?> GetInvoiceTotalAsync()
    {
        Assert.Empty((await SealAsync()).Failures);
        Assert.Empty((await BillAsync()).Failures);
        return ReadInvoiceTotal();
    }

    /// <summary>Returns the total of the only stored invoice.</summary>
    public string? ReadInvoiceTotal()
    {
        var key = Assert.Single(Store.Keys, key => key.StartsWith("billing/invoices/", StringComparison.Ordinal)
            && key.EndsWith(".json", StringComparison.Ordinal));
        using var invoice = JsonDocument.Parse(Store.Bytes(ObjectKey.Parse(key)));
        return invoice.RootElement.GetProperty("value").GetProperty("total").GetString();
    }

    public void Dispose() => _billing.Dispose();
}
