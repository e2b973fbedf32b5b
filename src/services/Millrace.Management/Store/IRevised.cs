using Millrace.Core.Identity;

namespace Millrace.Management.Store;

/// <summary>An entity that is published in the identity feed and therefore has a revision.</summary>
internal interface IRevised
{
    /// <summary>The revision of the last change.</summary>
    long Revision { get; set; }

    /// <summary>
    /// Whether the entity has been removed. The row remains as a tombstone, so that feed readers learn of the removal.
    /// </summary>
    bool IsRemoved { get; }

    /// <summary>
    /// Computes the entity's contribution to the checksum (digest) of the feed data at the given revision.
    /// </summary>
    ulong ComputeDigest(long revision);
}

/// <summary>The single row that every change locks first, which serializes changes in revision order.</summary>
internal sealed class CounterRow
{
    public int Id { get; set; }

    public long Revision { get; set; }

    /// <summary>
    /// The highest revision of any removed row that has been permanently deleted. A feed reader at an earlier revision
    /// may have missed a removal and must reload all data.
    /// </summary>
    public long Horizon { get; set; }

    public long DigestEntries { get; set; }

    /// <summary>The checksum of the feed data: an unsigned 64-bit sum, stored as a signed integer.</summary>
    public long DigestSum { get; set; }

    /// <summary>An encrypted test value, used to verify that a replica has the correct encryption key.</summary>
    public byte[]? SealCheck { get; set; }
}

internal sealed class TenantRow : IRevised
{
    public required string Id { get; set; }

    public required string Name { get; set; }

    public required TenantState State { get; set; }

    public required string Plan { get; set; }

    /// <summary>The tenant's limit overrides as JSON, or null if there are none.</summary>
    public string? Overrides { get; set; }

    /// <summary>The encrypted JSON of <see cref="TenantExtras"/>, or null if there are no settings.</summary>
    public byte[]? Extras { get; set; }

    /// <summary>The comma-separated names of the regions that may serve the tenant, or null for all regions.</summary>
    public string? Regions { get; set; }

    public required DateTimeOffset CreatedAt { get; set; }

    /// <summary>
    /// Whether the tenant was suspended at the time of deletion. If so, restoring the tenant returns it to the
    /// suspended state.
    /// </summary>
    public bool WasSuspended { get; set; }

    /// <summary>The time deletion was requested, or null if the tenant is not deleted.</summary>
    public DateTimeOffset? DeletedAt { get; set; }

    /// <summary>Whether the tenant has been purged, which erases its name and settings.</summary>
    public bool IsRemoved { get; set; }

    public long Revision { get; set; }

    public ulong ComputeDigest(long revision) => IdentityDigest.ComputeHash("tenant", Id, revision);

    public string[] GetRegions() => Regions?.Split(',') ?? [];
}

/// <summary>The assignment of a host name to a tenant.</summary>
internal sealed class HostRow
{
    public required string Host { get; set; }

    public required string Tenant { get; set; }
}

/// <summary>The assignment of a plan to a tenant from a given time. Used for billing.</summary>
internal sealed class TenantPlanRow
{
    public required string Tenant { get; set; }

    public required long Revision { get; set; }

    public required DateTimeOffset From { get; set; }

    public required string Plan { get; set; }
}

/// <summary>The hash and metadata of an API key. The key itself is not stored.</summary>
internal sealed class KeyRow : IRevised
{
    public required byte[] Hash { get; set; }

    public required string Id { get; set; }

    public required string Tenant { get; set; }

    public required string Name { get; set; }

    public required KeyScopes Scopes { get; set; }

    public required DateTimeOffset CreatedAt { get; set; }

    public DateTimeOffset? ExpiresAt { get; set; }

    public DateTimeOffset? RevokedAt { get; set; }

    public bool IsRemoved { get; set; }

    public long Revision { get; set; }

    public ulong ComputeDigest(long revision) =>
        IdentityDigest.ComputeHash("key", new KeyHash(Hash).ToString(), revision);
}

/// <summary>The current version of a plan.</summary>
internal sealed class PlanRow : IRevised
{
    public required string Id { get; set; }

    /// <summary>The current version number, starting at 1.</summary>
    public required int Version { get; set; }

    /// <summary>The plan terms as JSON.</summary>
    public required string Terms { get; set; }

    public bool IsRemoved { get; set; }

    public long Revision { get; set; }

    public ulong ComputeDigest(long revision) => IdentityDigest.ComputeHash("plan", Id, revision);
}

/// <summary>An immutable version in a plan's history.</summary>
internal sealed class PlanVersionRow
{
    public required string Plan { get; set; }

    public required int Version { get; set; }

    public required DateTimeOffset From { get; set; }

    public required string Terms { get; set; }
}

/// <summary>An audit log entry. Database triggers make the table append-only.</summary>
internal sealed class AuditRow
{
    public required long Revision { get; set; }

    public required int Part { get; set; }

    public required DateTimeOffset At { get; set; }

    public required string Actor { get; set; }

    public required string Action { get; set; }

    public required string Subject { get; set; }

    /// <summary>The tenant that owns the affected resource, or null if there is none.</summary>
    public string? Tenant { get; set; }

    public string? Before { get; set; }

    public string? After { get; set; }
}

/// <summary>A feed reader and the time of its last heartbeat.</summary>
internal sealed class ReaderRow
{
    public required string Id { get; set; }

    public required IdentityRole Role { get; set; }

    /// <summary>The region that the reader named, or null if the reader is release 0.2 or earlier.</summary>
    public string? Region { get; set; }

    public required DateTimeOffset SeenAt { get; set; }
}

/// <summary>The hash and metadata of an operator token. The token itself is not stored.</summary>
internal sealed class OperatorTokenRow
{
    public required byte[] Hash { get; set; }

    public required string Name { get; set; }

    /// <summary>The numeric value of the operator's role.</summary>
    public required int Role { get; set; }

    public required DateTimeOffset CreatedAt { get; set; }
}
