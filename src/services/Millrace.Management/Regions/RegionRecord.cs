namespace Millrace.Management.Regions;

/// <summary>The stored properties of a region. Contains no credentials.</summary>
/// <param name="Name">The value of <c>Metering:Region</c> in the region's processes.</param>
/// <param name="PublicUrl">The URL at which clients reach the region's edges.</param>
/// <param name="Store">The bucket that contains the region's raw usage.</param>
/// <param name="Ledger">The region's usage ledger, or null if none is recorded.</param>
/// <param name="RemovedAt">The removal time, or null if the region is active.</param>
public sealed record RegionRecord(
    string Name, Uri PublicUrl, RegionStore Store, RegionLedger? Ledger, DateTimeOffset CreatedAt,
    DateTimeOffset? RemovedAt)
{
    /// <summary>The revision of the last change, used as the ETag.</summary>
    public long Revision { get; init; }

    /// <summary>The expiration time of the credential that the last rotation replaced, or null.</summary>
    public DateTimeOffset? PreviousCredentialExpiresAt { get; init; }
}

/// <summary>The location of an S3 bucket.</summary>
/// <param name="Endpoint">The URL of the S3 API, or null for Amazon S3.</param>
/// <param name="SigningRegion">The AWS region for request signatures, or null for the default.</param>
/// <param name="UsesPathStyle">Whether requests name the bucket in the path instead of the host name.</param>
public sealed record RegionStore(Uri? Endpoint, string Bucket, string? SigningRegion, bool UsesPathStyle);

/// <summary>The location of a DynamoDB table.</summary>
/// <param name="Endpoint">The URL of the DynamoDB API, or null for Amazon DynamoDB.</param>
/// <param name="SigningRegion">The AWS region for request signatures, or null for the default.</param>
public sealed record RegionLedger(Uri? Endpoint, string Table, string? SigningRegion);

/// <summary>The properties of a region that an operator can change. See <see cref="RegionRecord"/>.</summary>
public sealed record RegionSettings(Uri PublicUrl, RegionStore Store, RegionLedger? Ledger);

/// <summary>A region and its new feed credential, which cannot be retrieved again.</summary>
public sealed record IssuedRegion(RegionRecord Region, string Credential)
{
    public override string ToString() => Region.Name;
}
