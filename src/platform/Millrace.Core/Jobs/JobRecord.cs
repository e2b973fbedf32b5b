using Millrace.Core.Objects;
using Millrace.Imaging.Formats;

namespace Millrace.Core.Jobs;

/// <summary>An accepted durable job. The record is written once, before the edge responds to the client.</summary>
public sealed record JobRecord
{
    /// <summary>The maximum number of transforms in a job.</summary>
    public const int TransformsMax = 16;

    /// <summary>The job ID, a version 7 UUID.</summary>
    public required Guid Id { get; init; }

    /// <summary>The tenant that owns the job.</summary>
    public required string Tenant { get; init; }

    /// <summary>The time at which the job was accepted, according to the edge's clock.</summary>
    public required DateTimeOffset AcceptedAt { get; init; }

    /// <summary>The time until which the source image and results are retained.</summary>
    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>The source image.</summary>
    public required JobSource Source { get; init; }

    /// <summary>The source that the request named, without a query. Null if the image was the request body.</summary>
    public string? SourceName { get; init; }

    /// <summary>The watermark, or null if no transform uses one.</summary>
    public JobSource? Watermark { get; init; }

    /// <summary>
    /// The transforms to apply. There are 1 to <see cref="TransformsMax"/> transforms, each with a unique name.
    /// </summary>
    public required IReadOnlyList<JobTransform> Transforms { get; init; }

    /// <summary>The URL or endpoint name to notify when the job finishes, or null for no notification.</summary>
    public string? Webhook { get; init; }

    /// <summary>The client's <c>traceparent</c> header, or null if none was sent.</summary>
    public string? Trace { get; init; }

    /// <summary>Whether the results are made for the image cache, and not delivered to a client.</summary>
    public bool IsPreparation { get; init; }

    /// <summary>Returns whether the retention period of the source image and results has ended.</summary>
    public bool HasExpired(DateTimeOffset now) => now >= ExpiresAt;
}

/// <summary>A stored input image of a job.</summary>
/// <param name="ContentHash">The SHA-256 hash of the image, in lowercase hexadecimal.</param>
/// <param name="Header">The properties declared in the image header.</param>
public sealed record JobSource(ObjectKey Key, string ContentHash, long Bytes, ImageHeader Header);

/// <summary>One of a job's transforms.</summary>
/// <param name="Name">A name of 1 to 32 characters from <c>a-z 0-9 - _</c> that starts with a letter or digit.</param>
/// <param name="Transform">
/// The canonical text of the transform. The format is never <c>auto</c>, and a watermark is identified by its hash.
/// </param>
public sealed record JobTransform(string Name, string Transform)
{
    /// <summary>The name used when the client does not name a transform.</summary>
    public const string DefaultName = "result";

    private const int NameLengthMax = 32;

    /// <summary>A description of valid names, for use in error messages.</summary>
    public const string NameAllowed = "1 to 32 characters from a-z, 0-9, '-' and '_', starting with a letter or digit";

    /// <summary>Returns whether a string is a valid transform name.</summary>
    public static bool IsValidName(string name) =>
        name.Length is > 0 and <= NameLengthMax && IsLetterOrDigit(name[0])
        && name.All(letter => IsLetterOrDigit(letter) || letter is '-' or '_');

    private static bool IsLetterOrDigit(char letter) => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter);
}
