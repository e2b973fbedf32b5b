using System.Text;
using Microsoft.Extensions.Time.Testing;
using Millrace.Billing.Archive;
using Millrace.Billing.Periods;
using Millrace.Billing.Plans;
using Millrace.Billing.Sealing;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Testing;

namespace Millrace.Billing.Tests;

/// <summary>Billing components backed by an in-memory object store and a fake clock.</summary>
internal sealed class BillingFixture : IDisposable
{
    /// <summary>
    /// Plan file. The basic plan costs 10 EUR per month, includes 10 results and charges 1 EUR for each additional
    /// result.
    /// </summary>
    public const string Plans = """
        { "plans": {
            "basic": [ { "from": "2020-01-01T00:00:00Z", "currency": "EUR", "monthlyMicros": 10000000, "charges": [
              { "unit": "StandardResults", "includedUnits": 10, "perUnits": 1,
                  "tiers": [ { "priceMicros": 1000000 } ] } ] } ],
            "free": [ { "from": "2020-01-01T00:00:00Z", "currency": "EUR", "charges": [
              { "unit": "StandardResults", "includedUnits": 1000, "perUnits": 1000,
                  "tiers": [ { "priceMicros": 500000 } ] } ] } ] },
          "tenants": {
            "acme": [ { "plan": "basic", "from": "2020-01-01T00:00:00Z" } ],
            "quiet": [ { "plan": "free", "from": "2020-01-01T00:00:00Z" } ] } }
        """;

    private readonly TemporaryDirectory _folder = new();

    public MemoryObjectStore Store { get; set; } = new();

    public IUsageLedger? Ledger { get; set; }

    public string PlansText { get; set; } = Plans;

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public BillingOptions Options => new() { WorkFolder = _folder.Path, Threads = 1, MemoryMebibytes = 256 };

    public static DateTimeOffset At(string time) => DateTimeOffset.Parse(
        time, System.Globalization.CultureInfo.InvariantCulture, System.Globalization.DateTimeStyles.AssumeUniversal);

    /// <summary>Creates a sealer with no in-memory state, as after a process restart.</summary>
    public Sealer CreateSealer() => new(Store, Ledger, GetPlanHistory(), Options, Time);

    /// <summary>Creates the service of one command.</summary>
    public BillingService CreateService() => new(
        Store, Ledger, GetPlanHistory(), null, Microsoft.Extensions.Options.Options.Create(Options),
        Microsoft.Extensions.Options.Options.Create(new ArchiveOptions()), Time);

    public IPlanHistory GetPlanHistory() => PlanFile.Parse(Encoding.UTF8.GetBytes(PlansText), "plans");

    public async Task<SealReport> SealAsync()
    {
        using var sealer = CreateSealer();
        return await sealer.RunAsync(null, Cancel);
    }

    public async Task<(BillOutcome Outcome, List<RenderedInvoice> Invoices)> BillAsync(string period)
    {
        Assert.True(Period.TryParse(period, out var month));
        var log = new SealLog(Store, Options);
        var made = new List<RenderedInvoice>();
        var outcome = await new Biller(Store, log, GetPlanHistory(), Options, Time).RunAsync(
            month,
            invoice =>
            {
                made.Add(invoice);
                return Task.CompletedTask;
            },
            Cancel);
        return (outcome, made);
    }

    public async Task<SealLog> ReadSealLogAsync()
    {
        var log = new SealLog(Store, Options);
        await log.ReadAsync(Cancel);
        return log;
    }

    /// <summary>Returns the Base64-encoded content of all stored invoices, by object key.</summary>
    public SortedDictionary<string, string> GetStoredInvoices() => new(
        Store.Keys.Where(key => key.StartsWith("billing/invoices/", StringComparison.Ordinal))
            .ToDictionary(key => key, key => Convert.ToBase64String(Store.Bytes(ObjectKey.Parse(key))!)),
        StringComparer.Ordinal);

    public void Dispose() => _folder.Dispose();
}
