namespace Millrace.Core.Reports;

/// <summary>
/// Provides usage, invoices and the billing status to the management API. Never changes billing data. Thread-safe.
/// </summary>
/// <remarks>Every member throws <see cref="BillingReportException"/> if data that it needs cannot be read.</remarks>
public interface IBillingReports
{
    /// <summary>Returns a tenant's usage. A region that cannot be read is marked in the report.</summary>
    /// <param name="from">The first day, in UTC.</param>
    /// <param name="until">The day after the last day, at most 400 days after the first.</param>
    Task<UsageReport> GetUsageAsync(string tenant, DateOnly from, DateOnly until, CancellationToken cancellationToken);

    /// <summary>Counts the billable conversions of several tenants in the regions that can be read.</summary>
    /// <param name="month">The start of the month, in UTC.</param>
    Task<ConversionCounts> CountConversionsAsync(
        IReadOnlyCollection<string> tenants, DateTimeOffset month, CancellationToken cancellationToken);

    /// <summary>Returns the invoices that a tenant gets for the current month if it sends no more requests.</summary>
    Task<InvoicePreview> PreviewAsync(string tenant, CancellationToken cancellationToken);

    /// <summary>Lists the invoices that were issued to a tenant, newest first.</summary>
    Task<IReadOnlyList<InvoiceSummary>> ListInvoicesAsync(string tenant, CancellationToken cancellationToken);

    /// <summary>Reads an invoice that <see cref="ListInvoicesAsync"/> returned.</summary>
    Task<InvoiceDetails> ReadInvoiceAsync(InvoiceSummary invoice, CancellationToken cancellationToken);

    /// <summary>Reads a stored file of an invoice that <see cref="ListInvoicesAsync"/> returned.</summary>
    /// <param name="format"><c>csv</c> or <c>html</c>.</param>
    Task<byte[]> ReadInvoiceFileAsync(InvoiceSummary invoice, string format, CancellationToken cancellationToken);

    /// <summary>Returns the progress of billing and anything that blocks it.</summary>
    Task<BillingStatus> GetStatusAsync(CancellationToken cancellationToken);
}

/// <summary>Numbers of conversions. Tenants without usage are omitted.</summary>
/// <param name="Failures">One error for each region that is not completely included.</param>
public sealed record ConversionCounts(
    IReadOnlyDictionary<string, long> ByTenant, IReadOnlyList<BillingReportException> Failures);

/// <summary>A store or ledger that a report needs is not configured or cannot be read.</summary>
/// <param name="message">A message that can be shown to tenants.</param>
/// <param name="inner">The cause, which can contain internal addresses and is shown only to operators.</param>
public sealed class BillingReportException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether the operator must change a setting or a region record before the request can succeed.</summary>
    public bool IsNotConfigured { get; init; }
}
