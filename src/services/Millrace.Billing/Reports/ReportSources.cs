using Millrace.Billing.Plans;
using Millrace.Billing.Regions;
using Millrace.Core.Objects;

namespace Millrace.Billing.Reports;

/// <summary>The stores from which <see cref="BillingReports"/> reads.</summary>
/// <param name="Store">Billing's own store, or null if none is configured.</param>
/// <param name="Ledger">The ledger in the settings, which applies if there are no region records.</param>
/// <param name="Regions">The region records. Must be thread-safe.</param>
/// <param name="OpenPlans">Returns the current plan history. Called for each preview.</param>
/// <param name="SharedOriginals">The separate store that regions share for originals, or null.</param>
public sealed record ReportSources(
    IObjectStore? Store, NamedLedger Ledger, IBillingRegions Regions, Func<IPlanHistory> OpenPlans,
    IObjectStore? SharedOriginals);
