namespace Millrace.Billing.Periods;

/// <summary>
/// Writes invoices in the forms that their month was frozen with. A month that was interrupted, or is billed again,
/// must come out the same to the byte, also from a build that words invoices otherwise.
/// </summary>
/// <remarks>
/// What a version writes never changes: a test holds its bytes. To change a word, a column or a style, leave the
/// classes of the latest version as they are, write others beside them, and name those here under the next number.
/// </remarks>
internal static class InvoiceForms
{
    /// <summary>The version that months are frozen with from now on.</summary>
    public const int Latest = 1;

    private const int First = 1;

    /// <summary>Writes an invoice.</summary>
    /// <param name="invoice">What stands on it.</param>
    /// <param name="version">As frozen with its month.</param>
    /// <exception cref="InvalidDataException">It is of a newer build.</exception>
    public static MadeInvoice Write(Invoice invoice, int? version) => (version ?? First) switch
    {
        1 => new(invoice, PeriodText.Write(invoice), InvoiceCsv.Write(invoice), InvoiceHtml.Write(invoice)),
        var unknown => throw new InvalidDataException(FormattableString.Invariant(
            $"{invoice.Period} was frozen with invoices of version {unknown}; this build writes up to {Latest}. ")
            + "Bill it with the newer build."),
    };
}

/// <summary>An invoice in all its forms.</summary>
internal sealed record MadeInvoice(Invoice Invoice, byte[] Json, byte[] Csv, byte[] Html)
{
    public IEnumerable<(string Name, byte[] Bytes)> Forms() => [("json", Json), ("csv", Csv), ("html", Html)];

    /// <summary>Its place in the list of its month.</summary>
    public ClosedInvoice ToClosed() => new(
        Invoice.Number, Invoice.Tenant, Invoice.Currency, Invoice.Total, StoredText.Hash(Json), StoredText.Hash(Csv),
        StoredText.Hash(Html));
}
