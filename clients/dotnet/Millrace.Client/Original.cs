using System.Text.Json.Serialization;

namespace Millrace.Client;

/// <summary>A stored original.</summary>
public sealed record Original
{
    private const int VersionLength = 16;

    /// <summary>The path, such as <c>photos/a.jpg</c>.</summary>
    public required string Path { get; init; }

    /// <summary>The source for image URLs and jobs, such as <c>original:///photos/a.jpg</c>.</summary>
    public required string Source { get; init; }

    /// <summary>The entity tag, including its quotes. It changes when the content changes.</summary>
    [JsonPropertyName("etag")]
    public required string ETag { get; init; }

    /// <summary>The file's SHA-256 hash, in lowercase hexadecimal.</summary>
    public required string Sha256 { get; init; }

    /// <summary>The media type, such as <c>image/jpeg</c>.</summary>
    public required string ContentType { get; init; }

    /// <summary>The file size.</summary>
    public long Bytes { get; init; }

    /// <summary>The width in pixels.</summary>
    public int Width { get; init; }

    /// <summary>The height in pixels.</summary>
    public int Height { get; init; }

    /// <summary>When the original was last uploaded.</summary>
    public DateTimeOffset ModifiedAt { get; init; }

    /// <summary>The point that crops keep in view, or null if the original has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FocalPoint? FocalPoint { get; init; }

    /// <summary>
    /// The value for <see cref="ImageUrlOptions.Version"/>. It changes with the content and with the focal point.
    /// </summary>
    [JsonIgnore]
    public string Version => FocalPoint is { } point
        ? FormattableString.Invariant($"{Sha256[..VersionLength]}-{point.X:F4}-{point.Y:F4}")
        : Sha256[..VersionLength];
}
