using Millrace.Core.Reports;

namespace Millrace.Management.Tests.Reports;

// Includes the requested tenant's ID in every result.
internal sealed class EchoReports : IBillingReports
{
    public BillingReportException? Failure { get; init; }

    public long Conversions { get; set; }

    public Task<ConversionCounts> CountConversionsAsync(
        IReadOnlyCollection<string> tenants, DateTimeOffset month, CancellationToken cancellationToken) =>
        Task.FromResult(new ConversionCounts(
            tenants.ToDictionary(tenant => tenant, _ => Conversions), Failure is null ? [] : [Failure]));

    public Task<UsageReport> GetUsageAsync(
        string tenant, DateOnly from, DateOnly until, CancellationToken cancellationToken) => ReturnAsync(
        new UsageReport(tenant, from, until, false, [], [], null, new(SourceStatus.Included, null, 0, null, [])));

    public Task<InvoicePreview> PreviewAsync(string tenant, CancellationToken cancellationToken) =>
        ReturnAsync(new InvoicePreview("2026-11", null, [tenant], []));

    public Task<IReadOnlyList<InvoiceSummary>> ListInvoicesAsync(
        string tenant, CancellationToken cancellationToken) =>
        ReturnAsync<IReadOnlyList<InvoiceSummary>>([new($"N-{tenant}", "2026-10", "EUR", "0.00")]);

    public Task<InvoiceDetails> ReadInvoiceAsync(InvoiceSummary invoice, CancellationToken cancellationToken) =>
        ReturnAsync(new InvoiceDetails(invoice.Number, "2026-10", "", "", "", null, "EUR", "0.00", 0, 0, []));

    public Task<byte[]> ReadInvoiceFileAsync(
        InvoiceSummary invoice, string format, CancellationToken cancellationToken) =>
        ReturnAsync(System.Text.Encoding.UTF8.GetBytes(invoice.Number));

    public Task<BillingStatus> GetStatusAsync(CancellationToken cancellationToken) =>
        ReturnAsync(new BillingStatus(null, [], null, [], []));

    private Task<T> ReturnAsync<T>(T value) => Failure is null ? Task.FromResult(value) : throw Failure;
}
