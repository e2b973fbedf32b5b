using Microsoft.Extensions.Logging;
using Millrace.Billing.Periods;
using Millrace.Billing.Status;
using Millrace.Core.Objects;
using Millrace.Core.Reports;

namespace Millrace.Billing.Reports;

/// <summary>Builds reports from billing's store and from the regions' stores and ledgers.</summary>
public sealed class BillingReports(
    ReportSources sources, BillingOptions options, TimeProvider time, ILogger<BillingReports> logger)
    : IBillingReports, IDisposable
{
    private const int InvoiceBytesMax = 16 * 1024 * 1024;

    private readonly SourceReader _reader = new(sources, options.ReportTimeout, time, logger);
    private readonly InvoiceIndex _invoices = new();
    private readonly SemaphoreSlim _statusGate = new(1);

    // Retained between requests, so that only new seals are read.
    private StatusReader? _status;

    public Task<UsageReport> GetUsageAsync(
        string tenant, DateOnly from, DateOnly until, CancellationToken cancellationToken) =>
        new UsageReporter(_reader, time).ReadAsync(tenant, from, until, cancellationToken);

    public Task<ConversionCounts> CountConversionsAsync(
        IReadOnlyCollection<string> tenants, DateTimeOffset month, CancellationToken cancellationToken) =>
        new ConversionCounter(_reader, tenants, month).CountAsync(cancellationToken);

    public Task<InvoicePreview> PreviewAsync(string tenant, CancellationToken cancellationToken) =>
        new InvoicePreviewer(_reader, sources.OpenPlans, options, time).PreviewAsync(tenant, cancellationToken);

    public Task<IReadOnlyList<InvoiceSummary>> ListInvoicesAsync(string tenant, CancellationToken cancellationToken) =>
        _reader.ReadAsync(
            "The invoices", token => _invoices.ListAsync(_reader.Store, tenant, token), cancellationToken);

    public Task<InvoiceDetails> ReadInvoiceAsync(InvoiceSummary invoice, CancellationToken cancellationToken) =>
        ReadAsync(invoice, "json", async (key, token) => (await VersionedSerializer.ReadAsync(
            _reader.Store, key, InvoiceBytesMax, PeriodJson.Default.StoredInvoice, token))?.Value.ToDetails(),
            cancellationToken);

    public Task<byte[]> ReadInvoiceFileAsync(
        InvoiceSummary invoice, string format, CancellationToken cancellationToken) => ReadAsync(
        invoice, format, (key, token) => SmallObjects.ReadAsync(_reader.Store, key, InvoiceBytesMax, token),
        cancellationToken);

    public Task<BillingStatus> GetStatusAsync(CancellationToken cancellationToken) =>
        _reader.ReadAsync("The billing status", ReadStatusAsync, cancellationToken);

    public void Dispose()
    {
        _invoices.Dispose();
        _statusGate.Dispose();
    }

    private Task<T> ReadAsync<T>(
        InvoiceSummary invoice, string format, Func<ObjectKey, CancellationToken, Task<T?>> read,
        CancellationToken cancellationToken)
        where T : class
    {
        if (!Period.TryParse(invoice.Period, out var month))
            throw new ArgumentException($"'{invoice.Period}' is not a valid month.", nameof(invoice));
        var key = BillingKeys.Invoice(month, invoice.Number, format);
        return _reader.ReadAsync(
            $"Invoice {invoice.Number}",
            async token => await read(key, token) ?? throw new InvalidDataException(
                $"'{key}' is missing. Run 'millrace bill --period {month}' to generate it again."),
            cancellationToken);
    }

    private async Task<BillingStatus> ReadStatusAsync(CancellationToken cancellationToken)
    {
        await _statusGate.WaitAsync(cancellationToken);
        try
        {
            _status ??=
                StatusReader.CreateReadOnly(_reader.Store, sources.Ledger.Ledger, sources.Regions, options, time);
            var status = await _status.ReadAsync(cancellationToken);
            return status with { Totals = await _invoices.SumAsync(_reader.Store, cancellationToken) };
        }
        finally
        {
            _statusGate.Release();
        }
    }
}
