using System.ComponentModel;

namespace Millrace.Core.Reports;

/// <summary>A tenant's usage and charges in the current month. The management API returns this type as JSON.</summary>
public sealed record TenantMonth(
    [property: Description("Number of converted images.")] long Conversions,
    [property: Description("The totals of the invoice preview, one for each currency.")] IReadOnlyList<Amount> Cost);

/// <summary>An amount of money.</summary>
public sealed record Amount(
    [property: Description("ISO 4217 currency code.")] string Currency,
    [property: Description("The amount, with the currency's number of decimal places.")] string Total);
