using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>Encodes the output image with the encoder options derived from the transform.</summary>
internal static class Encoder
{
    private const int BitsPerChannel = 8;
    private const double MillimetresPerInch = 25.4;

    /// <summary>
    /// Encodes in the given format. If the transform allows several formats, returns the smallest result.
    /// </summary>
    public static (byte[] Bytes, ImageFormat Format) Encode(
        WorkingImage picture, Transform transform, ImageFormat format)
    {
        picture.Apply(source => SourceMetadata.Filter(source, transform.Metadata));
        if (picture.Frames > 1) FrameTiming.Apply(picture, format);
        if (transform.Dpi is { } dpi)
            picture.Apply(image => image.Copy(xres: dpi / MillimetresPerInch, yres: dpi / MillimetresPerInch));
        // The pixels are read several times to choose the palette and the row filters, so they must be in memory.
        var mayBePng = format == ImageFormat.Png || !transform.OrFormats.IsEmpty;
        if (mayBePng && transform.Palette != PaletteUse.Always) picture.Materialize();
        if (transform.OrFormats.IsEmpty) return (EncodeOne(picture, transform, format), format);
        return transform.OrFormats.Formats.Prepend(format)
            .Distinct()
            .Where(each => each.SupportsAlpha() || !picture.Image.HasAlpha())
            .Where(each => picture.Frames == 1 || each == format || each.SupportsAnimation())
            .Where(each => Math.Max(picture.Width, picture.Height) <= each.SideMax())
            .Select(each => (Bytes: EncodeOne(picture, transform, each), Format: each))
            .MinBy(each => each.Bytes.Length);
    }

    /// <summary>
    /// Returns the format that determines the default background. If the image has transparent pixels and several
    /// formats are allowed, this is the first format that supports alpha.
    /// </summary>
    public static ImageFormat ChooseBackgroundFormat(WorkingImage picture, Transform transform, ImageFormat format)
    {
        if (transform.OrFormats.IsEmpty || !picture.Image.HasAlpha()) return format;
        picture.Materialize();
        using var alpha = picture.Image.ExtractBand(picture.Image.Bands - 1);
        if (alpha.Min() < byte.MaxValue)
            return transform.OrFormats.Formats.Prepend(format).First(each => each.SupportsAlpha());
        picture.Apply(image => image.ExtractBand(0, n: image.Bands - 1));
        return format;
    }

    private static byte[] EncodeOne(WorkingImage picture, Transform transform, ImageFormat format)
    {
        var (defaultQuality, defaultEffort) =
            (format.Encoder().Quality, format.Encoder().Effort);
        if (!CanKeepProfile(picture, transform, format)) picture.Apply(Colors.ToSrgb);
        if (format == ImageFormat.Png && picture.Frames > 1)
        {
            return AnimatedPng.Encode(
                picture.Image, picture.Frames, transform.Effort ?? defaultEffort ?? 0,
                GetKeepFlags(transform, picture.Image));
        }
        // Not all decoders of these formats support grayscale images.
        if (format is ImageFormat.Heic or ImageFormat.Bmp or ImageFormat.Ico) picture.Apply(Colors.ToRgb);
        var quality = transform.Quality ?? defaultQuality;
        if (quality is null || transform is { BytesMax: null, AutoQuality: null })
            return Encode(picture, transform, format, quality);
        // Decode once, because the quality search encodes several times.
        picture.Materialize();
        return QualitySearch.Encode(
            picture, transform, EncodingDefaults.QualityRange(format), quality.Value,
            tried => Encode(picture, transform, format, tried));
    }

    // Animations are always written in RGB.
    private static bool CanKeepProfile(WorkingImage picture, Transform transform, ImageFormat format) =>
        transform.Color != ColorPolicy.Keep || !Colors.HasMatchingProfile(picture.Image)
        || (picture.Image.Bands < 3
            ? format.Info().SupportsGrayProfile && picture.Frames == 1
            : format.Info().SupportsProfile);

    private static byte[] Encode(WorkingImage picture, Transform transform, ImageFormat format, int? quality)
    {
        var image = picture.Image;
        var keep = GetKeepFlags(transform, image);
        var isBare = !keep.HasFlag(Enums.ForeignKeep.Icc) && !SourceMetadata.IsRetained(image, transform.Metadata);
        var isSuitable = isBare && (!picture.IsGraphic || PlanarEncoder.SuitsGraphics(format));
        if (!isSuitable || quality is null || !PlanarEncoder.Supports(transform, format, image))
            return EncodeInterleaved(image, transform, format, quality, keep);
        // A streamed source can be read only once, but both encoders may need the pixels.
        using var pixels = image.CopyMemory();
        return PlanarEncoder.Encode(pixels, transform, format, quality.Value)
            ?? EncodeInterleaved(pixels, transform, format, quality, keep);
    }

    private static byte[] EncodeInterleaved(
        Image image, Transform transform, ImageFormat format, int? quality, Enums.ForeignKeep keep)
    {
        var effort = transform.Effort ?? format.Encoder().Effort ?? 0;
        return format switch
        {
            ImageFormat.Jpeg => EncodeJpeg(image, transform, quality, effort, keep),
            ImageFormat.Png => EncodePng(image, transform, effort, keep),
            ImageFormat.Webp => image.WebpsaveBuffer(
                q: quality, lossless: transform.Lossless, nearLossless: transform.NearLossless && !transform.Lossless,
                effort: EncodingDefaults.WebpEffort(effort), keep: keep),
            ImageFormat.Avif => image.HeifsaveBuffer(
                q: quality,
                bitdepth: image.Format == Enums.BandFormat.Ushort ? HighBitDepth.AvifBits : BitsPerChannel,
                lossless: transform.Lossless,
                compression: Enums.ForeignHeifCompression.Av1, effort: EncodingDefaults.AvifEffort(effort),
                subsampleMode: ToSubsampleMode(transform.Subsampling), keep: keep),
            ImageFormat.Gif => image.GifsaveBuffer(
                effort: EncodingDefaults.GifEffort(effort), interlace: transform.Progressive, keep: keep),
            ImageFormat.Tiff => image.TiffsaveBuffer(
                compression: Enums.ForeignTiffCompression.Deflate,
                predictor: Enums.ForeignTiffPredictor.Horizontal, keep: keep),
            ImageFormat.Heic => HeicEncoder.Encode(
                RawImage.From(image, keep), transform.Lossless ? null : quality,
                UsesFullChroma(transform.Subsampling, quality), effort),
            ImageFormat.Jxl => JxlEncoder.Encode(
                RawImage.From(image, keep), transform.Lossless ? 0 : EncodingDefaults.JxlDistance(quality ?? 0),
                EncodingDefaults.JxlEffort(effort)),
            ImageFormat.Bmp => BitmapEncoder.EncodeBmp(image, transform.Dpi, keep),
            ImageFormat.Ico => BitmapEncoder.EncodeIco(image, keep),
            _ => throw new ArgumentOutOfRangeException(nameof(format), format, null),
        };
    }

    // Returns whether chroma subsampling is disabled, using the same rule as libvips uses for AVIF.
    private static bool UsesFullChroma(Subsampling subsampling, int? quality) =>
        subsampling == Subsampling.Off || (subsampling == Subsampling.Auto && quality >= 90);

    private static byte[] EncodeJpeg(Image image, Transform transform, int? quality, int effort, Enums.ForeignKeep keep)
    {
        var coding = EncodingDefaults.JpegCoding(effort);
        var trellis = coding == JpegCoding.Trellis;
        var details = transform.Jpeg ?? JpegDetails.None;
        var jpeg = image.JpegsaveBuffer(
            q: quality, optimizeCoding: coding != JpegCoding.Plain, interlace: transform.Progressive || trellis,
            trellisQuant: trellis || details.Trellis, overshootDeringing: trellis || details.Deringing,
            optimizeScans: trellis || (details.OptimizeScans && transform.Progressive), quantTable: details.QuantTable,
            subsampleMode: ToSubsampleMode(transform.Subsampling), keep: keep);
        return transform.Dpi is { } dpi ? JpegDensity.Set(jpeg, dpi) : jpeg;
    }

    private static byte[] EncodePng(Image image, Transform transform, int effort, Enums.ForeignKeep keep)
    {
        var compression = EncodingDefaults.PngCompression(effort);
        if (transform.Colors is { } colors)
        {
            return image.PngsaveBuffer(
                compression: compression, interlace: transform.Progressive, palette: true, bitdepth: int.Log2(colors),
                keep: keep);
        }
        var hasPalette = image.Format == Enums.BandFormat.Uchar && PngPalette.ShouldUse(image, transform.Palette);
        // Filters do not help with palette indices or without compression.
        return hasPalette || compression == 0
            ? Save(image, Enums.ForeignPngFilter.None, keep)
            : PngFilters.Encode(image, keep, Save);

        byte[] Save(Image pixels, Enums.ForeignPngFilter filter, Enums.ForeignKeep kept) => pixels.PngsaveBuffer(
            compression: compression, interlace: transform.Progressive, filter: filter, palette: hasPalette,
            keep: kept);
    }

    private static Enums.ForeignSubsample ToSubsampleMode(Subsampling subsampling) => subsampling switch
    {
        Subsampling.On => Enums.ForeignSubsample.On,
        Subsampling.Off => Enums.ForeignSubsample.Off,
        _ => Enums.ForeignSubsample.Auto,
    };

    private static Enums.ForeignKeep GetKeepFlags(Transform transform, Image image)
    {
        var metadata = transform.Metadata switch
        {
            MetadataPolicy.Strip => Enums.ForeignKeep.None,
            _ => Enums.ForeignKeep.Exif | Enums.ForeignKeep.Xmp | Enums.ForeignKeep.Iptc,
        };
        var keepsProfile = transform.Color == ColorPolicy.Keep && Colors.HasMatchingProfile(image);
        return keepsProfile ? metadata | Enums.ForeignKeep.Icc : metadata;
    }
}
