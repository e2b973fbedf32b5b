using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Imaging.Faces;

namespace Millrace.Imaging.Info;

/// <summary>
/// Image metadata that the kernel returns as JSON instead of an image. Properties that were not requested are null.
/// </summary>
public sealed record ImageMetadata
{
    /// <summary>The Exif orientation, 1 to 8.</summary>
    public int Orientation { get; init; }

    /// <summary>The width of the selected page, or null if the header probe's value applies.</summary>
    public int? Width { get; init; }

    /// <summary>The height of the selected page, or null if the header probe's value applies.</summary>
    public int? Height { get; init; }

    /// <summary>The number of pages of a PDF, or of frames that the probe could not count.</summary>
    public int? Pages { get; init; }

    /// <summary>The clockwise rotation of a PDF page in degrees, which the width and height already reflect.</summary>
    public int? PageRotation { get; init; }

    /// <summary>The libvips color space name, such as <c>srgb</c>, <c>b-w</c> or <c>cmyk</c>.</summary>
    public string? ColorSpace { get; init; }

    /// <summary>The number of channels.</summary>
    public int? Bands { get; init; }

    /// <summary>The libvips sample format, such as <c>uchar</c> or <c>ushort</c>.</summary>
    public string? SampleFormat { get; init; }

    /// <summary>Whether the image has an alpha channel.</summary>
    public bool? HasAlpha { get; init; }

    /// <summary>Whether any pixel is not fully opaque.</summary>
    public bool? HasTransparency { get; init; }

    /// <summary>The color palette, most frequent color first.</summary>
    public IReadOnlyList<InfoColor>? Palette { get; init; }

    /// <summary>
    /// The average color. Also null if transparent pixels are excluded and all pixels are transparent.
    /// </summary>
    public InfoColor? Average { get; init; }

    /// <summary>The dominant colors by name.</summary>
    public IReadOnlyDictionary<string, InfoColor>? DominantColors { get; init; }

    /// <summary>The BlurHash string (see blurha.sh).</summary>
    public string? Blurhash { get; init; }

    /// <summary>The ThumbHash bytes.</summary>
    public byte[]? Thumbhash { get; init; }

    /// <summary>The faces in the upright image, most confident first.</summary>
    public IReadOnlyList<FaceBox>? Faces { get; init; }

    /// <summary>The container's metadata, or null if the source is not a video.</summary>
    public VideoMetadata? Video { get; init; }

    /// <summary>The Exif field names and values, as libvips reports them.</summary>
    public IReadOnlyDictionary<string, string>? Exif { get; init; }

    /// <summary>The raw IPTC block, which may be wrapped in Photoshop image resources.</summary>
    public byte[]? Iptc { get; init; }

    /// <summary>The raw XMP block, which is XML.</summary>
    public byte[]? Xmp { get; init; }

    /// <summary>Serializes this instance as the JSON that the kernel returns.</summary>
    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ImageMetadataJson.Default.ImageMetadata);

    /// <summary>Parses the JSON that the kernel returns. Returns null if the JSON is invalid.</summary>
    public static ImageMetadata? Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, ImageMetadataJson.Default.ImageMetadata);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>An RGBA color in the info response.</summary>
public readonly record struct InfoColor(byte R, byte G, byte B, byte A);

/// <summary>The JSON contract between the kernel and the edge. Unknown fields are ignored.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ImageMetadata))]
internal sealed partial class ImageMetadataJson : JsonSerializerContext;
