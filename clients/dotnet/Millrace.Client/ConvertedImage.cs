namespace Millrace.Client;

/// <summary>The result of a conversion.</summary>
public sealed record ConvertedImage
{
    /// <summary>The image file.</summary>
    public required byte[] Content { get; init; }

    /// <summary>The media type, such as <c>image/webp</c>.</summary>
    public required string ContentType { get; init; }

    /// <summary>The entity tag, including its quotes.</summary>
    public string? ETag { get; init; }

    /// <summary>The warning codes from the <c>Millrace-Warning</c> header, or null if there are none.</summary>
    public string? Warnings { get; init; }
}
