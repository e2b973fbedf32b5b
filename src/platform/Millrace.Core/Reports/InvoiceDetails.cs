using System.ComponentModel;

namespace Millrace.Core.Reports;

/// <summary>An issued or previewed invoice. The management API returns this type as JSON.</summary>
public sealed record InvoiceDetails(
    [property: Description("Invoice number. Null in a preview.")] string? Number,
    [property: Description("Billed month, for example 2026-11.")] string Period,
    [property: Description("Invoice date, which is the first day of the following month.")] string Date,
    [property: Description("The issuer of the invoice. Can contain line breaks.")] string Issuer,
    [property: Description("Tenant ID.")] string Tenant,
    [property: Description("The tenant's name when the month was billed. Null if the invoice has no name.")]
    string? TenantName,
    [property: Description("ISO 4217 currency code.")] string Currency,
    [property: Description("Amount due, with the currency's number of decimal places.")] string Total,
    [property: Description("Amount due, in millionths of the currency unit.")] decimal TotalMicros,
    [property: Description("Difference between the total and the sum of the lines, in millionths.")]
    decimal RoundingMicros,
    [property: Description("The line items.")] IReadOnlyList<InvoiceItem> Lines);

/// <summary>A line item of an invoice.</summary>
public sealed record InvoiceItem(
    [property: Description("One of monthly (the fee), included, use and late (usage of an earlier month).")]
    string Kind,
    [property: Description("Description of the item.")] string Description,
    [property: Description("Month in which the usage occurred.")] string Period,
    [property: Description("Plan name.")] string Plan,
    [property: Description("Plan version.")] int PlanVersion,
    [property: Description("Start of the time during which the plan version applied.")] DateTimeOffset From,
    [property: Description("End of that time (exclusive).")] DateTimeOffset Until,
    [property: Description("Unit of usage, as named in plans. Null for the monthly fee.")] string? Unit,
    [property: Description("Number of units.")] long Units,
    [property: Description("Number of units to which the price applies.")] long PerUnits,
    [property: Description("Price in millionths of the currency unit. Null for late usage.")] long? PriceMicros,
    [property: Description("Amount in millionths of the currency unit.")] decimal AmountMicros,
    [property: Description("Amount in the currency unit, with up to six decimal places.")] string Amount);

/// <summary>An entry in the list of a tenant's invoices.</summary>
public sealed record InvoiceSummary(
    [property: Description("Invoice number.")] string Number,
    [property: Description("Billed month, for example 2026-11.")] string Period,
    [property: Description("ISO 4217 currency code.")] string Currency,
    [property: Description("Amount due, with the currency's number of decimal places.")] string Total);

/// <summary>The expected invoices of the current month.</summary>
public sealed record InvoicePreview(
    [property: Description("The current month, for example 2026-11.")] string Period,
    [property: Description("Time up to which the usage of all regions is complete. Null if it is unknown.")]
    DateTimeOffset? CompleteUntil,
    [property: Description("Reasons why the issued invoice can differ, as sentences for the user.")]
    IReadOnlyList<string> Notes,
    [property: Description("One invoice for each currency. Empty if the tenant has no priced usage and no fee.")]
    IReadOnlyList<InvoiceDetails> Invoices);
