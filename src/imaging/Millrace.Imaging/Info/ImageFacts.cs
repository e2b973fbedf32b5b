using System.Text.Json;
using System.Text.Json.Serialization;

namespace Millrace.Imaging.Info;

/// <summary>
/// What a kernel has found out of an image, as it answers it: JSON in the place of a picture. What was not asked for is
/// null.
/// </summary>
public sealed record ImageFacts
{
    /// <summary>EXIF's number for how the picture is to be turned, 1 to 8.</summary>
    public int Orientation { get; init; }

    /// <summary>As libvips names it: <c>srgb</c>, <c>b-w</c>, <c>cmyk</c>.</summary>
    public string? ColorSpace { get; init; }

    /// <summary>Channels.</summary>
    public int? Bands { get; init; }

    /// <summary>What a sample is: <c>uchar</c>, <c>ushort</c>.</summary>
    public string? SampleFormat { get; init; }

    /// <summary>Whether there is an alpha channel.</summary>
    public bool? HasAlpha { get; init; }

    /// <summary>Whether any pixel lets light through.</summary>
    public bool? HasTransparency { get; init; }

    /// <summary>The colours that make it up, the most frequent first.</summary>
    public IReadOnlyList<InfoColor>? Palette { get; init; }

    /// <summary>The average colour; null also where every pixel is transparent and these have no part in it.</summary>
    public InfoColor? Average { get; init; }

    /// <summary>By name.</summary>
    public IReadOnlyDictionary<string, InfoColor>? DominantColors { get; init; }

    /// <summary>See blurha.sh.</summary>
    public string? Blurhash { get; init; }

    /// <summary>The bytes of a ThumbHash.</summary>
    public byte[]? Thumbhash { get; init; }

    /// <summary>EXIF by libvips' names and in its texts.</summary>
    public IReadOnlyDictionary<string, string>? Exif { get; init; }

    /// <summary>IPTC's block as it stands in the file, with or without Photoshop's around it.</summary>
    public byte[]? Iptc { get; init; }

    /// <summary>XMP's block: XML.</summary>
    public byte[]? Xmp { get; init; }

    /// <summary>As a kernel answers it.</summary>
    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ImageFactsJson.Default.ImageFacts);

    /// <summary>Reads a kernel's answer; null: it is none.</summary>
    public static ImageFacts? Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, ImageFactsJson.Default.ImageFacts);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A colour as it is told.</summary>
public readonly record struct InfoColor(byte R, byte G, byte B, byte A);

/// <summary>Between kernel and edge: fields may be added.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ImageFacts))]
internal sealed partial class ImageFactsJson : JsonSerializerContext;
