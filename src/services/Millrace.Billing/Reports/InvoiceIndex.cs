using System.Globalization;
using Millrace.Billing.Periods;
using Millrace.Core.Objects;
using Millrace.Core.Reports;

namespace Millrace.Billing.Reports;

/// <summary>Finds a tenant's invoices in the closing records of the billed months. Thread-safe.</summary>
internal sealed class InvoiceIndex : IDisposable
{
    // A closing record lists the invoices of all tenants and never changes, so it is cached. An entry needs about
    // 400 bytes. Months that exceed the limit are read for each request.
    private const int CachedInvoicesMax = 1_200_000;

    private readonly SemaphoreSlim _gate = new(1);
    private readonly Dictionary<Period, ILookup<string, InvoiceSummary>> _months = [];
    private int _cachedInvoices;

    /// <summary>Lists a tenant's invoices, newest first.</summary>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    /// <exception cref="InvalidDataException">A closing record is missing or malformed.</exception>
    public Task<IReadOnlyList<InvoiceSummary>> ListAsync(
        IObjectStore store, string tenant, CancellationToken cancellationToken) =>
        SelectAsync(store, month => month[tenant].Reverse(), cancellationToken);

    /// <summary>Adds up the invoices of each month and currency, newest first.</summary>
    /// <inheritdoc cref="ListAsync" path="/exception"/>
    public Task<IReadOnlyList<BilledTotal>> SumAsync(IObjectStore store, CancellationToken cancellationToken) =>
        SelectAsync(
            store, month => month.SelectMany(invoices => invoices).GroupBy(invoice => invoice.Currency).Select(Sum),
            cancellationToken);

    public void Dispose() => _gate.Dispose();

    private static BilledTotal Sum(IGrouping<string, InvoiceSummary> invoices)
    {
        var total = invoices.Sum(invoice => decimal.Parse(invoice.Total, CultureInfo.InvariantCulture));
        return new(
            invoices.First().Period, invoices.Count(), new(invoices.Key, total.ToString(CultureInfo.InvariantCulture)));
    }

    private async Task<IReadOnlyList<T>> SelectAsync<T>(
        IObjectStore store, Func<ILookup<string, InvoiceSummary>, IEnumerable<T>> select,
        CancellationToken cancellationToken)
    {
        var months = await BilledMonths.ListAsync(store, cancellationToken);
        var selected = new List<T>();
        await _gate.WaitAsync(cancellationToken);
        try
        {
            foreach (var month in Enumerable.Reverse(months))
                selected.AddRange(select(await ReadAsync(store, month, cancellationToken)));
            return selected;
        }
        finally
        {
            _gate.Release();
        }
    }

    private async Task<ILookup<string, InvoiceSummary>> ReadAsync(
        IObjectStore store, Period month, CancellationToken cancellationToken)
    {
        if (_months.TryGetValue(month, out var cached)) return cached;
        var (close, _) = await PeriodSerializer.ReadCloseAsync(store, month, cancellationToken)
            ?? throw new InvalidDataException($"'{BillingKeys.Close(month)}' is missing.");
        var byTenant = close.Invoices.ToLookup(
            each => each.Tenant, each => new InvoiceSummary(each.Number, close.Period, each.Currency, each.Total),
            StringComparer.Ordinal);
        if (_cachedInvoices + close.Invoices.Count > CachedInvoicesMax) return byTenant;
        _cachedInvoices += close.Invoices.Count;
        return _months[month] = byTenant;
    }
}
