using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Millrace.Urls.Inspection;

/// <summary>The request body for signing a URL.</summary>
public sealed record SignUrlRequest
{
    [Description("Source image, such as original:///photo.jpg or https://example.com/photo.jpg. The server encodes "
        + "it for the URL. Required unless 'url' is set.")]
    public string? Source { get; init; }

    [Description("Transform in the query syntax of POST /v1/images:convert, such as width=300&format=webp.")]
    public string? Transform { get; init; }

    [Description("Comma-separated names of presets, which 'transform' overrides. The same as preset=NAMES in "
        + "'transform'.")]
    public string? Preset { get; init; }

    [Description("URL options, such as pr:thumb/q:70. They are applied after 'transform'.")]
    public string? Options { get; init; }

    [Description("Expiration time of the URL. Omit for a URL that does not expire.")]
    public DateTimeOffset? ExpiresAt { get; init; }

    [Description("An existing URL or path in any served dialect, to sign instead of building a URL from 'source'.")]
    public string? Url { get; init; }

    [Description("Start of the resulting URL, such as https://img.example.com. Default: the service's public URL.")]
    public string? BaseUrl { get; init; }
}

/// <summary>An image URL that is ready for use.</summary>
public sealed record SignedUrl(
    [property: Description("The URL. Equal to 'path' if no public URL is known.")] string Url,
    [property: Description("The URL without its base URL.")] string Path,
    [property: Description("False if the URL is accepted without a signature and has none.")]
    [property: JsonPropertyName("signed")] bool IsSigned)
{
    [Description("ID of the signing pair. Omitted if the URL is not signed.")]
    public string? Pair { get; init; }
}

/// <summary>The request body for explaining a URL.</summary>
public sealed record ExplainUrlRequest
{
    [Description("Image URL or path.")]
    public required string Url { get; init; }
}

/// <summary>The explanation of an image URL.</summary>
public sealed record ExplainedUrl(
    [property: Description("The parts of the URL in order, followed by the resulting request.")]
    IReadOnlyList<UrlPart> Parts)
{
    [Description("Whether no part is rejected. The source image is not fetched.")]
    public bool Valid => !Parts.Any(part => part.Rejected);

    [Description("The decoded source. Omitted if the URL cannot be parsed.")]
    public string? Source { get; init; }

    [Description("The equivalent query for POST /v1/images:convert. Omitted unless the URL requests an image.")]
    public string? Transform { get; init; }
}

/// <summary>The explanation of one part of a URL.</summary>
public sealed record UrlPart(
    [property: Description("The text of the part, or a label for it.")] string Part,
    [property: Description("The meaning of the part, or the reason that it is invalid.")] string Meaning,
    [property: Description("Whether the server rejects the URL because of this part.")] bool Rejected = false);

/// <summary>The JSON format of the requests and responses for signing and explaining URLs.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(SignUrlRequest))]
[JsonSerializable(typeof(SignedUrl))]
[JsonSerializable(typeof(ExplainUrlRequest))]
[JsonSerializable(typeof(ExplainedUrl))]
public sealed partial class InspectionJson : JsonSerializerContext;
