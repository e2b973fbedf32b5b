using System.Text.Json.Serialization;

namespace Millrace.Client;

/// <summary>The outcome of one transform of a job. The image's properties are null until the image exists.</summary>
public sealed record JobResult
{
    /// <summary>The name of the transform.</summary>
    public required string Name { get; init; }

    /// <summary>The URL path of the image, or null if the image is not available.</summary>
    public string? Href { get; init; }

    /// <summary>The media type, such as <c>image/webp</c>.</summary>
    [JsonPropertyName("type")]
    public string? ContentType { get; init; }

    /// <summary>The file size.</summary>
    public long? Bytes { get; init; }

    /// <summary>The width in pixels.</summary>
    public int? Width { get; init; }

    /// <summary>The height in pixels.</summary>
    public int? Height { get; init; }

    /// <summary>The file's SHA-256 hash, in lowercase hexadecimal.</summary>
    public string? Sha256 { get; init; }

    /// <summary>Whether the source image had missing or corrupt pixel data.</summary>
    public bool Damaged { get; init; }

    /// <summary>The warning codes, or null if there are none.</summary>
    public string? Warnings { get; init; }

    /// <summary>The error, if the transform failed.</summary>
    public Problem? Problem { get; init; }
}
