using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>Chooses the format, the quality and the encoder of the output image.</summary>
internal static class Encoder
{
    private const double MillimetresPerInch = 25.4;

    /// <summary>
    /// Encodes in the format of the facts. If the transform allows several formats, returns the smallest result.
    /// </summary>
    public static EncodedImage Encode(WorkingImage picture, Transform transform, RouteFacts facts)
    {
        var format = facts.Format;
        PrepareMetadata(picture, transform, format);
        // The pixels are read several times to choose the palette and the row filters, so they must be in memory.
        var choosesPalette = format == ImageFormat.Png && transform.Palette != PaletteUse.Always;
        if (choosesPalette || !transform.OrFormats.IsEmpty) picture.Materialize();
        if (transform.OrFormats.IsEmpty) return EncodeOne(picture, transform, facts);
        return transform.OrFormats.Formats.Prepend(format)
            .Distinct()
            .Where(each => each.SupportsAlpha() || !picture.HasAlpha)
            .Where(each => picture.Frames == 1 || each == format || each.SupportsAnimation())
            .Where(each => Math.Max(picture.Width, picture.Height) <= each.SideMax())
            .Select(each => EncodeOne(picture, ForCandidate(transform, each), facts with { Format = each }))
            .MinBy(each => each.Bytes.Length)!;
    }

    /// <summary>
    /// Returns the format that determines the default background. If the image has transparent pixels and several
    /// formats are allowed, this is the first format that supports alpha.
    /// </summary>
    public static ImageFormat ChooseBackgroundFormat(WorkingImage picture, Transform transform, ImageFormat format)
    {
        if (transform.OrFormats.IsEmpty || !picture.HasAlpha) return format;
        picture.Materialize();
        using var alpha = picture.Image.ExtractBand(picture.Image.Bands - 1);
        if (alpha.Min() < byte.MaxValue)
            return transform.OrFormats.Formats.Prepend(format).First(each => each.SupportsAlpha());
        picture.Apply(image => image.ExtractBand(0, n: image.Bands - 1));
        return format;
    }

    /// <summary>
    /// Returns the transform with the encoder options that suit the content, unless it sets them. Subsampling dulls
    /// colored text, and the lowest AVIF effort lacks the tools for sharp edges.
    /// </summary>
    public static Transform ForContent(Transform transform, RouteFacts facts) =>
        facts is not { IsGraphic: true, Format: ImageFormat.Avif } ? transform : transform with
        {
            Subsampling = transform.Subsampling == Subsampling.Auto ? Subsampling.Off : transform.Subsampling,
            Effort = transform.Effort ?? 1,
        };

    // Interlacing enlarges a PNG, so a request for a progressive JPEG does not extend to a PNG that replaces it.
    private static Transform ForCandidate(Transform transform, ImageFormat candidate) =>
        candidate == ImageFormat.Png && transform.Format == ImageFormat.Jpeg
            ? transform with { Progressive = false }
            : transform;

    private static void PrepareMetadata(WorkingImage picture, Transform transform, ImageFormat format)
    {
        if (transform.Metadata == MetadataPolicy.Keep)
        {
            picture.ApplyToHeader(SourceMetadata.RemoveEmbeddedMedia);
            XmpDimensions.Update(picture);
        }
        if (transform.Metadata == MetadataPolicy.Copyright)
            picture.Notices ??= SourceMetadata.ReadNotices(picture.Image);
        if (picture.Frames > 1) FrameTiming.Apply(picture, format);
        if (transform.Dpi is { } dpi)
            picture.Apply(image => image.Copy(xres: dpi / MillimetresPerInch, yres: dpi / MillimetresPerInch));
    }

    private static EncodedImage EncodeOne(WorkingImage picture, Transform transform, RouteFacts facts)
    {
        var format = facts.Format;
        transform = ForContent(transform, facts);
        AdaptToFormat(picture, transform, format);
        var quality = transform.Quality ?? format.Encoder().Quality;
        if (quality is null || transform is { BytesMax: null, AutoQuality: null }) return EncodeAt(quality);
        // Decode once, because the quality search encodes several times.
        picture.Materialize();
        return QualitySearch.Encode(
            picture, transform, EncodingDefaults.QualityRange(format), quality.Value, tried => EncodeAt(tried));

        EncodedImage EncodeAt(int? level) => EncodeOnce(picture, transform with { Quality = level }, facts);
    }

    private static void AdaptToFormat(WorkingImage picture, Transform transform, ImageFormat format)
    {
        if (!CanKeepProfile(picture, transform, format)) picture.Apply(Colors.ToSrgb);
        // Not all decoders of these formats support grayscale images.
        if (format is ImageFormat.Heic or ImageFormat.Bmp or ImageFormat.Ico) picture.Apply(Colors.ToRgb);
        if (format is not (ImageFormat.Jpeg or ImageFormat.Tiff)) picture.Notices = picture.Notices?.WithIptcInXmp();
    }

    // Animations are always written in RGB. Chromium ignores the profile of an animated WebP.
    private static bool CanKeepProfile(WorkingImage picture, Transform transform, ImageFormat format)
    {
        if (!VipsEncoder.KeepsProfile(transform, picture)) return true;
        var isStill = picture.Frames == 1;
        if (picture.Header.Bands < 3) return isStill && format.Info().SupportsGrayProfile;
        if (format == ImageFormat.Webp && !isStill) return false;
        return format.Info().SupportsProfile;
    }

    private static EncodedImage EncodeOnce(WorkingImage picture, Transform transform, RouteFacts facts)
    {
        facts = facts with { Frames = picture.Frames, KeepsProfile = VipsEncoder.KeepsProfile(transform, picture) };
        var route = Choose(isVideo: true);
        // Finding out needs all frames, so it is done only if it matters.
        if (route.EncodesPlanes && picture.Frames > 1) route = Choose(VideoDetector.IsVideo(picture));
        if (route.EncodesPlanes)
        {
            // A streamed source can be read only once, but both encoders may need the pixels.
            picture.Materialize();
            var (file, reason) = PlanarEncoder.Encode(picture, transform, facts);
            if (file is not null) return new(file, facts.Format, route);
            route = route with { Encoding = reason };
        }
        return new(VipsEncoder.Encode(picture, transform, facts.Format), facts.Format, route);

        Route Choose(bool isVideo) =>
            Route.Choose(transform, facts with { Result = Describe(picture, transform, isVideo) });
    }

    private static ResultFacts Describe(WorkingImage picture, Transform transform, bool isVideo) =>
        new((long)picture.Width * picture.Height)
        {
            IsVideo = isVideo,
            HasAlpha = picture.HasAlpha,
            HasSpecialColors = picture is { Planes: null, Image: var image }
                && (image.Format != Enums.BandFormat.Uchar || VipsEncoder.GetKeptHdr(transform, image) is not null),
        };
}

/// <summary>An output file, and the route that produced it.</summary>
internal sealed record EncodedImage(byte[] Bytes, ImageFormat Format, Route? Route);
