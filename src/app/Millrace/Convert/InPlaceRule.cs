using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;

namespace Millrace.Convert;

/// <summary>Lets a result replace its source only if it lacks nothing but what the user's options remove.</summary>
/// <param name="options">The transform parameters that the user gave.</param>
internal sealed class InPlaceRule(IReadOnlyList<KeyValuePair<string, string>> options)
{
    /// <summary>The parameters whose default would remove something that the file has.</summary>
    public static readonly string[] KeptByDefault = ["metadata", "color", "depth", "hdr"];

    private const string FirstPage = "To keep only the first image, add --page 0.";

    /// <summary>Returns the file's new content.</summary>
    /// <exception cref="InvalidDataException">The file would lose something.</exception>
    public ReadOnlyMemory<byte> Apply(byte[] source, ConvertedImage result, Transform transform)
    {
        var format = result.Source.Format;
        var isConverted = result.Format != format || format == ImageFormat.Svg;
        if (isConverted && !Has("format"))
            throw Refuse($"features of {format.Title()}", $"To accept that, add --format {result.Format.Name()}.");
        CheckCompression(source, result);
        if (!SelectsPages(format)) CheckImages(source, result);
        if (result.Warnings.HasFlag(ImageWarnings.Hdr))
            throw Refuse("its high dynamic range", "To accept that, add --hdr sdr.");
        if (transform.Metadata != MetadataPolicy.Keep) return result.Bytes;
        var merged = MetadataItems.CopyMissing(source, format, result.Bytes.Span, result.Format);
        return merged.IsSuccess
            ? merged.Value
            : throw Refuse(merged.Error, "To remove metadata, add --metadata copyright or --metadata strip.");
    }

    // A page of an animation is selected only together with another option. JPEG XL results are never animated.
    private bool SelectsPages(ImageFormat format) =>
        (Has("page") || Has("pages")) && (format == ImageFormat.Jxl || !format.Info().MayBeAnimated);

    private void CheckCompression(ReadOnlySpan<byte> source, ConvertedImage result)
    {
        if (result.Source.Format != ImageFormat.Webp || Has("lossless") || Has("quality")) return;
        if (source.IndexOf("VP8L"u8) >= 0)
            throw Refuse("its lossless compression", "To keep that, add --lossless. Otherwise, add --quality.");
    }

    private void CheckImages(byte[] source, ConvertedImage result)
    {
        var (format, count) = (result.Source.Format, result.Source.Frames);
        if (format == ImageFormat.Tiff && count > 1) throw Refuse($"{count - 1} of its {count} pages", FirstPage);
        if (MayHaveUncountedImages(source, format)) throw Refuse("any further images or video in it", FirstPage);
        if ("first".Equals(Find("animation"), StringComparison.OrdinalIgnoreCase)) return;
        if (int.TryParse(Find("frames"), out var limit)) count = Math.Min(count, limit);
        if (result.Frames < count)
            throw Refuse($"{count - result.Frames} of its frames", "To keep only the first, add --animation first.");
    }

    // The decoders of these formats read one image, and do not report the others.
    private static bool MayHaveUncountedImages(ReadOnlySpan<byte> file, ImageFormat format) => format switch
    {
        ImageFormat.Heic or ImageFormat.Jxl or ImageFormat.Pdf or ImageFormat.Psd => true,
        ImageFormat.Ico => file is not [_, _, _, _, 1, 0, ..],
        ImageFormat.Jpeg => HasVideo(file) || MultiPictureIndex.HasSecondView(file),
        _ => format.IsVideo(),
    };

    // A motion photo ends with an MP4 file.
    private static bool HasVideo(ReadOnlySpan<byte> jpeg) =>
        jpeg.IndexOf("ftypmp4"u8) >= 0 || jpeg.IndexOf("ftypiso"u8) >= 0;

    private static InvalidDataException Refuse(string loss, string remedy) =>
        new($"The file was not changed, because it would lose {loss}. {remedy} To keep the file, specify an output.");

    private bool Has(string name) => Find(name) is not null;

    private string? Find(string name) => options.FirstOrDefault(pair => pair.Key == name).Value;
}
