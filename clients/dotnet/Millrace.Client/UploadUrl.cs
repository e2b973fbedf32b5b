namespace Millrace.Client;

/// <summary>A signed URL that accepts a PUT request with an image, without an API key.</summary>
public sealed record UploadUrl
{
    /// <summary>The URL. Anyone who has it can upload to the path until the URL expires.</summary>
    public required Uri Url { get; init; }

    /// <summary>The source that the uploaded image will have.</summary>
    public required string Source { get; init; }

    /// <summary>The maximum file size.</summary>
    public long BytesMax { get; init; }

    /// <summary>When the URL expires.</summary>
    public DateTimeOffset ExpiresAt { get; init; }
}
