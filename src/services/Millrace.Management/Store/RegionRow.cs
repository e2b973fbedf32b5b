namespace Millrace.Management.Store;

/// <summary>A region. The row of a removed region is retained for billing.</summary>
internal sealed class RegionRow
{
    public required string Name { get; set; }

    /// <summary>The revision that created the region, which orders the regions by age.</summary>
    public required long CreatedRevision { get; set; }

    /// <summary>The revision of the last change, used as the ETag.</summary>
    public long Revision { get; set; }

    public string PublicUrl { get; set; } = "";

    public string? StoreEndpoint { get; set; }

    public string StoreBucket { get; set; } = "";

    public string? StoreSigningRegion { get; set; }

    public bool StoreUsesPathStyle { get; set; }

    public string? LedgerEndpoint { get; set; }

    /// <summary>The table of the usage ledger, or null if no ledger is recorded.</summary>
    public string? LedgerTable { get; set; }

    public string? LedgerSigningRegion { get; set; }

    /// <summary>The SHA-256 hash of the feed credential, or null if the region is removed.</summary>
    public byte[]? CredentialHash { get; set; }

    /// <summary>The hash of the credential that the last rotation replaced, or null if there is none.</summary>
    public byte[]? PreviousCredentialHash { get; set; }

    public DateTimeOffset? PreviousCredentialExpiresAt { get; set; }

    public required DateTimeOffset CreatedAt { get; set; }

    public DateTimeOffset? RemovedAt { get; set; }
}
