namespace Millrace.Originals;

/// <summary>Entries that have left a tenant's trash because it had no space for them.</summary>
public sealed record TrashEviction(string Tenant, int Count, long Bytes, EvictionReason Reason);

public enum EvictionReason
{
    /// <summary>The trash exceeded the tenant's peak stored bytes or the configured size.</summary>
    Limit,

    /// <summary>The store's disk was low on space.</summary>
    Disk,
}

/// <summary>Receives each eviction after it has been committed. It must be thread-safe, and must not throw.</summary>
public delegate void TrashEvictionHandler(TrashEviction eviction);
