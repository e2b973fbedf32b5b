using System.Numerics;
using Millrace.Billing.Rating;
using Millrace.Core.Plans;

namespace Millrace.Billing.Periods;

/// <summary>An invoice. Immutable once it is stored.</summary>
internal sealed record Invoice
{
    /// <summary>The invoice number. Numbers are consecutive across all months.</summary>
    public required string Number { get; init; }

    /// <summary>The month, for example <c>2026-11</c>.</summary>
    public required string Period { get; init; }

    /// <summary>
    /// The invoice date, which is the first day of the following month, for example <c>2026-12-01</c>.
    /// </summary>
    public required string Date { get; init; }

    /// <summary>The issuer of the invoice.</summary>
    public required string Seller { get; init; }

    /// <summary>The tenant that is billed.</summary>
    public required string Tenant { get; init; }

    /// <summary>The tenant's name. Null if the tenant has none, and in format version 1.</summary>
    public string? TenantName { get; init; }

    /// <summary>The three-letter ISO 4217 currency code.</summary>
    public required string Currency { get; init; }

    /// <summary>The line items. Their amounts plus <see cref="RoundingMicros"/> equal the total.</summary>
    public required IReadOnlyList<InvoiceLine> Lines { get; init; }

    /// <summary>
    /// The adjustment from rounding the total, in millionths of the currency unit. Negative if the total was rounded
    /// down.
    /// </summary>
    public required BigInteger RoundingMicros { get; init; }

    /// <summary>The amount due, in millionths of the currency unit.</summary>
    public required BigInteger TotalMicros { get; init; }

    /// <summary>The amount due, formatted with the currency's number of decimal places.</summary>
    public string Total => Rating.Currency.Format(TotalMicros, Currency);
}

/// <summary>An invoice line item.</summary>
internal sealed record InvoiceLine
{
    public required LineKind Kind { get; init; }

    /// <summary>The month in which the usage occurred.</summary>
    public required string Period { get; init; }

    public required string Plan { get; init; }

    public required int PlanVersion { get; init; }

    /// <summary>Start of the plan period within the usage month (inclusive).</summary>
    public required DateTimeOffset From { get; init; }

    /// <summary>End of the plan period (exclusive).</summary>
    public required DateTimeOffset Until { get; init; }

    /// <summary>The metered unit, or null for the monthly fee.</summary>
    public UsageUnit? Unit { get; init; }

    public required long Units { get; init; }

    public required long PerUnits { get; init; }

    /// <summary>The price in millionths of the currency unit, or null if several prices apply.</summary>
    public long? PriceMicros { get; init; }

    /// <summary>
    /// The amount in millionths of the currency unit. Any fractional remainder carries over to the next line.
    /// </summary>
    public required BigInteger AmountMicros { get; init; }
}

/// <summary>Builds invoices from rated usage.</summary>
internal static class InvoiceBuilder
{
    /// <summary>
    /// Builds an invoice. Each line gets a whole number of millionths, and remainders carry over so that the lines add
    /// up to the exact total, rounded down. The exact total is rounded once, to the currency's minor unit.
    /// </summary>
    public static Invoice Build(
        string number, Period period, string seller, string tenant, string currency,
        IEnumerable<(RatedLine Rated, InvoiceLine Line)> lines)
    {
        var (exact, written, made) = (Fraction.Zero, BigInteger.Zero, new List<InvoiceLine>());
        foreach (var (rated, line) in lines)
        {
            exact += rated.Amount;
            var amount = exact.Floor() - written;
            written += amount;
            made.Add(line with { AmountMicros = amount });
        }
        var smallest = Rating.Currency.GetMinorUnitMicros(currency);
        var total = exact.RoundTo(smallest) * smallest;
        return new Invoice
        {
            Number = number,
            Period = period.ToString(),
            Date = FormattableString.Invariant($"{period.Until:yyyy-MM-dd}"),
            Seller = seller,
            Tenant = tenant,
            Currency = currency,
            Lines = made,
            RoundingMicros = total - written,
            TotalMicros = total,
        };
    }
}
