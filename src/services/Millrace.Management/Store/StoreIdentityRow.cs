namespace Millrace.Management.Store;

/// <summary>The ID of a region's bucket. The region need not have a <see cref="RegionRow"/>.</summary>
internal sealed class StoreIdentityRow
{
    public required string Region { get; set; }

    /// <summary>One of <see cref="Core.Identity.StoreKinds"/>.</summary>
    public required string Kind { get; set; }

    /// <summary>The ID in the bucket, or <see cref="Core.Identity.StoreProtocol.Accepted"/>.</summary>
    public required string StoreId { get; set; }
}
