using Millrace.Core.Objects;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Core.Jobs;

/// <summary>
/// The final outcome of a durable job. Written with a create-only put, so each job has one immutable outcome.
/// </summary>
/// <remarks>
/// It stores the kernel's error, which the edge translates, so workers need no knowledge of HTTP.
/// </remarks>
public sealed record JobOutcome
{
    public required Guid Id { get; init; }

    /// <summary>The tenant that owns the job.</summary>
    public required string Tenant { get; init; }

    /// <summary>Whether the job was canceled. The outcome of a canceled job has no transforms.</summary>
    public bool IsCancelled { get; init; }

    /// <summary>Whether the job expired before it finished. An expired job has no results and is not billed.</summary>
    public bool IsExpired { get; init; }

    /// <summary>The time at which the job finished, according to the writer's clock.</summary>
    public required DateTimeOffset FinishedAt { get; init; }

    /// <summary>The number of times workers started the job, or 0 if it was never started.</summary>
    public int Attempts { get; init; }

    /// <summary>
    /// The ID of the attempt that wrote the outcome. If the response to the put is lost, the writer uses this ID to
    /// recognize its own outcome.
    /// </summary>
    public required Guid Attempt { get; init; }

    /// <summary>The outcome of each transform, in the same order as in the job record.</summary>
    public required IReadOnlyList<TransformOutcome> Transforms { get; init; }

    /// <summary>
    /// Creates an outcome in which every transform has the same failure. The outcome is marked as expired if the job
    /// reached its expiration time without being processed.
    /// </summary>
    /// <param name="attempt">The ID of the attempt that writes the outcome.</param>
    /// <param name="attempts">The number of times the job was started.</param>
    public static JobOutcome Failed(
        JobRecord record, JobFailure failure, Guid attempt, int attempts, DateTimeOffset now) =>
        new()
        {
            Id = record.Id,
            Tenant = record.Tenant,
            IsExpired = failure.Failure == ConversionFailure.NotWorkedOn && record.HasExpired(now),
            FinishedAt = now,
            Attempts = attempts,
            Attempt = attempt,
            Transforms = [.. record.Transforms.Select(each => new TransformOutcome(each.Name, null, failure))],
        };

    /// <summary>Creates the outcome of a job that was canceled before it started.</summary>
    public static JobOutcome Cancelled(string tenant, Guid id, Guid attempt, DateTimeOffset now) => new()
    {
        Id = id,
        Tenant = tenant,
        IsCancelled = true,
        FinishedAt = now,
        Attempt = attempt,
        Transforms = [],
    };
}

/// <summary>
/// The outcome of one transform. Exactly one of <paramref name="Result"/> and <paramref name="Failure"/> is not null.
/// </summary>
public sealed record TransformOutcome(string Name, JobResult? Result, JobFailure? Failure);

/// <summary>A converted image in the object store.</summary>
/// <param name="ContentHash">The SHA-256 hash of the image, in lowercase hexadecimal.</param>
/// <param name="Width">The width in pixels.</param>
/// <param name="Height">The height of one frame in pixels.</param>
/// <param name="Frames">The number of frames, at least 1.</param>
public sealed record JobResult(
    ObjectKey Key, long Bytes, string ContentHash, ImageFormat Format, int Width, int Height, int Frames)
{
    private const int TagDigits = 32;

    /// <summary>Whether the source image had missing or corrupt pixel data. Default: false.</summary>
    public bool IsDamaged { get; init; }

    /// <inheritdoc cref="ConvertedImage.Warnings"/>
    public ImageWarnings Warnings { get; init; }

    /// <summary>The strong ETag, including quotes, formed from the first 128 bits of the content hash.</summary>
    public string Tag => $"\"{ContentHash[..TagDigits]}\"";
}

/// <summary>The reason that a transform failed. An interactive request would return the same error.</summary>
/// <param name="Failure">
/// The kind of failure. A newer build may have written a value that this build does not define.
/// </param>
/// <param name="Reason">A one-sentence explanation for the client, without internal details.</param>
public sealed record JobFailure(ConversionFailure Failure, string Reason);
