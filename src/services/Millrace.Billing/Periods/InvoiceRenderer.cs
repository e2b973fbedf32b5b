namespace Millrace.Billing.Periods;

/// <summary>
/// Renders invoices with the format version that was frozen for their month. Resuming or repeating a billing run must
/// produce identical bytes, even in a later release that changes the invoice wording.
/// </summary>
/// <remarks>
/// The output of an existing version must never change, and a test checks its bytes. To change the wording, columns or
/// style, add new labels or rendering methods and register them here under the next version number.
/// </remarks>
internal static class InvoiceRenderer
{
    /// <summary>The invoice format version for months that are billed for the first time.</summary>
    public const int Latest = 2;

    private const int First = 1;

    /// <summary>Renders an invoice as JSON, CSV and HTML.</summary>
    /// <param name="version">The format version stored in the month's freeze.</param>
    /// <exception cref="InvalidDataException">The format version requires a newer release.</exception>
    public static RenderedInvoice Render(Invoice invoice, int? version) => (version ?? First) switch
    {
        1 => new(
            invoice, PeriodSerializer.Write(invoice), InvoiceCsv.Write(invoice),
            InvoiceHtml.Write(invoice, InvoiceLabels.Version1)),
        2 => new(
            invoice, PeriodSerializer.Write(invoice), InvoiceCsv.WriteWithNames(invoice),
            InvoiceHtml.Write(invoice, InvoiceLabels.Version2)),
        var unknown => throw new InvalidDataException(FormattableString.Invariant(
            $"{invoice.Period} uses invoice format version {unknown}, but the latest supported version is {Latest}. ")
            + "Bill this month with a newer version of Millrace."),
    };
}

/// <summary>An invoice with its JSON, CSV and HTML renderings.</summary>
internal sealed record RenderedInvoice(Invoice Invoice, byte[] Json, byte[] Csv, byte[] Html)
{
    public IEnumerable<(string Name, byte[] Bytes)> GetFiles() => [("json", Json), ("csv", Csv), ("html", Html)];

    /// <summary>Creates the invoice's entry for the month's closing record.</summary>
    public ClosedInvoice ToClosed() => new(
        Invoice.Number, Invoice.Tenant, Invoice.Currency, Invoice.Total, SmallObjects.Hash(Json),
        SmallObjects.Hash(Csv),
        SmallObjects.Hash(Html));
}
