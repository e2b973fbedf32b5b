using Millrace.Core.Jobs;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Jobs;

/// <summary>A validated job whose image is in memory and that has not been stored yet.</summary>
internal sealed record JobDraft
{
    /// <summary>The job ID. A request that reuses an idempotency key takes the ID of the first request.</summary>
    public required Guid Id { get; init; }

    /// <summary>The tenant that owns the job.</summary>
    public required string Tenant { get; init; }

    /// <summary>The source image, valid until the request ends.</summary>
    public required DraftImage Source { get; init; }

    /// <summary>The watermark, or null if there is none.</summary>
    public DraftImage? Watermark { get; init; }

    /// <summary>The paths of the stored originals in <see cref="Watermark"/>.</summary>
    public IReadOnlyList<string> WatermarkPaths { get; init; } = [];

    /// <summary>The transforms, with their output formats, watermark and focal point resolved.</summary>
    public required IReadOnlyList<JobTransform> Transforms { get; init; }

    /// <summary>The transforms by which a retry is recognized, even if the focal point has changed since.</summary>
    public IReadOnlyList<JobTransform>? TransformsWithoutFocalPoint { get; init; }

    /// <summary>The webhook destination, or null for no notification.</summary>
    public string? Webhook { get; init; }

    /// <summary>The retention period of the source image and results.</summary>
    public required TimeSpan Keep { get; init; }

    /// <summary>The client's idempotency key, or null if none was sent.</summary>
    public string? Key { get; init; }

    /// <summary>The client's <c>traceparent</c> header, or null if none was sent.</summary>
    public string? Trace { get; init; }

    /// <summary>
    /// The URL from which the source image was fetched, or null if the image was uploaded or read from the object
    /// store.
    /// </summary>
    public string? SourceUrl { get; init; }

    /// <inheritdoc cref="JobRecord.SourceName"/>
    public string? SourceName { get; init; }

    /// <inheritdoc cref="JobRecord.IsPreparation"/>
    public bool IsPreparation { get; init; }

    /// <summary>
    /// The hash of the request's content. For a URL source, the URL is hashed instead of the image, because the image
    /// may have changed by the time the request is retried.
    /// </summary>
    public string PayloadHash => JobPayload.Hash(
        SourceUrl ?? Source.ContentHash, Watermark?.ContentHash, TransformsWithoutFocalPoint ?? Transforms, Webhook,
        Keep);

    /// <summary>Creates the job record.</summary>
    /// <param name="now">The time at which the job is accepted.</param>
    public JobRecord ToRecord(DateTimeOffset now) => new()
    {
        Id = Id,
        Tenant = Tenant,
        AcceptedAt = now,
        ExpiresAt = now + Keep,
        Source = Source.ToJobSource(JobKeys.Source(Tenant, Id)),
        SourceName = SourceName,
        Watermark = Watermark?.ToJobSource(JobKeys.Watermark(Tenant, Id)),
        Transforms = Transforms,
        Webhook = Webhook,
        Trace = Trace,
        IsPreparation = IsPreparation,
    };
}

/// <summary>An encoded image in memory.</summary>
/// <param name="ContentHash">The SHA-256 hash of the image, in lowercase hexadecimal.</param>
/// <param name="Header">The properties declared in the image header.</param>
internal sealed record DraftImage(ReadOnlyMemory<byte> Bytes, string ContentHash, ImageHeader Header)
{
    /// <summary>Describes the image as stored under the given key.</summary>
    public JobSource ToJobSource(Core.Objects.ObjectKey key) => new(key, ContentHash, Bytes.Length, Header);
}
