using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Regions;

/// <summary>Lists the regions whose usage is billed together.</summary>
public interface IBillingRegions
{
    /// <summary>
    /// Returns all regions, including removed ones, without contacting their stores. Returns an empty list if the
    /// installation has no region records.
    /// </summary>
    /// <exception cref="IOException">The list could not be read.</exception>
    Task<IReadOnlyList<BillingRegion>> ListAsync(CancellationToken cancellationToken);
}

/// <summary>A region and the stores that contain its usage.</summary>
/// <param name="Store">The object store to which the region's edges and workers upload raw usage.</param>
/// <param name="Ledger">
/// The region's usage ledger, or null if it has none. Regions that share a ledger must have the same instance.
/// </param>
/// <param name="CreatedAt">When the region's record was created. The store may contain earlier usage.</param>
/// <param name="RemovedAt">When the region was removed, or null if it is active.</param>
public sealed record BillingRegion(
    string Name, IObjectStore Store, IUsageLedger? Ledger, DateTimeOffset CreatedAt, DateTimeOffset? RemovedAt);
