namespace Millrace.Ledger;

/// <summary>A tenant's usage on one day.</summary>
/// <param name="Minute">The first minute of the day, in minutes since the Unix epoch.</param>
/// <param name="Version">A text that changes when the day gets more usage.</param>
public sealed record LedgerDay(string Tenant, long Minute, long Rows, string Version);
