using System.ComponentModel;

namespace Millrace.Core.Reports;

/// <summary>The progress of billing. The management API returns this type as JSON.</summary>
public sealed record BillingStatus(
    [property: Description("Time up to which all usage is sealed (finalized). Null if no hour is sealed.")]
    DateTimeOffset? SealedUntil,
    [property: Description("The months that have been billed, oldest first.")] IReadOnlyList<string> BilledMonths,
    [property: Description("The month to bill next. Null if no usage has been recorded.")] NextBillingMonth? NextMonth,
    [property: Description("Problems that an operator must fix before more hours can be sealed.")]
    IReadOnlyList<string> Problems,
    [property: Description("The state of the regions and recorders, as 'millrace bill status' prints it.")]
    IReadOnlyList<string> Details)
{
    [Description("The sum of the invoices of each billed month and currency, newest first.")]
    public IReadOnlyList<BilledTotal> Totals { get; init; } = [];
}

/// <summary>The sum of one month's invoices in one currency.</summary>
public sealed record BilledTotal(
    [property: Description("The month, for example 2026-11.")] string Period,
    [property: Description("Number of invoices.")] int Invoices,
    Amount Amount);

/// <summary>The month to bill next.</summary>
public sealed record NextBillingMonth(
    [property: Description("The month, for example 2026-11.")] string Period,
    [property: Description("Whether the month can be billed now.")] bool Ready,
    [property: Description("The reasons why the month cannot be billed.")] IReadOnlyList<string> Blockers);
