using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>Encodes a libvips image in any format, with the encoder options of a transform.</summary>
internal static class VipsEncoder
{
    private const int BitsPerChannel = 8;

    // On a filtered photograph, the default PNG level takes up to 2.4 times as long and saves at most 4% of the bytes.
    private const int PhotoLevel = 4;

    // On a filtered gradient, the default level takes half as long again and saves 5% to 10% of the bytes.
    private const int GradientLevel = 5;

    private static readonly Lazy<byte[]> Placeholder =
        new(() => IccProfileBuilder.Build(new(Chromaticities.Srgb, TransferCurve.Srgb), curvePoints: 2)!);

    public static byte[] Encode(WorkingImage picture, Transform transform, ImageFormat format)
    {
        if (picture.Notices is { } notices) picture.Apply(image => SourceMetadata.WithOnly(image, notices));
        picture.Apply(image => SourceMetadata.WithIptcFor(image, format));
        var (image, quality, keep) = (picture.Image, transform.Quality, GetKeepFlags(transform, picture));
        var effort = transform.Effort ?? format.Encoder().Effort ?? 0;
        return format switch
        {
            ImageFormat.Jpeg => EncodeJpeg(image, transform, quality, effort, keep),
            ImageFormat.Png when picture.Frames > 1 => AnimatedPng.Encode(image, picture.Frames, effort, keep),
            ImageFormat.Png => EncodePng(image, transform, effort, keep),
            ImageFormat.Webp => EncodeWebp(picture, transform, effort, keep),
            ImageFormat.Avif => EncodeAvif(image, transform, effort, keep),
            ImageFormat.Gif => GifEncoder.Encode(picture, transform, effort, keep),
            ImageFormat.Tiff => EncodeTiff(image, keep),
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

    /// <summary>Returns whether the output must contain the color profile of the image.</summary>
    public static bool KeepsProfile(Transform transform, WorkingImage picture) =>
        transform.Color == ColorPolicy.Keep && Colors.HasMatchingProfile(picture.Header);

    /// <summary>Returns the encoding of an image whose PQ or HLG samples must be written as such, or null.</summary>
    public static ColorDescription? GetKeptHdr(Transform transform, Image image) =>
        transform is { KeepsHdr: true, Lossless: false } ? Colors.GetHdrCoding(image) : null;

    // libvips writes no Exif fields to a TIFF.
    private static byte[] EncodeTiff(Image image, Enums.ForeignKeep keep)
    {
        var tiff = image.TiffsaveBuffer(
            compression: Enums.ForeignTiffCompression.Deflate, predictor: Enums.ForeignTiffPredictor.Horizontal,
            keep: keep);
        return keep.HasFlag(Enums.ForeignKeep.Exif) ? SourceMetadata.ReadNotices(image).Exif.AddTo(tiff) : tiff;
    }

    private static byte[] EncodeWebp(WorkingImage picture, Transform transform, int effort, Enums.ForeignKeep keep)
    {
        var (isLossy, method) =
            (transform is { Lossless: false, NearLossless: false }, EncodingDefaults.WebpEffort(effort));
        if (isLossy && EncodeWithLibwebp(picture, transform.Quality, method, keep) is { } file) return file;
        using var prepared = picture.Frames > 1 && isLossy
            ? SlowChanges.Accumulate(picture, transform.Quality!.Value)
            : null;
        var webp = (prepared ?? picture).Image.WebpsaveBuffer(
            q: transform.Quality, lossless: transform.Lossless, effort: method,
            nearLossless: transform.NearLossless && !transform.Lossless, keep: keep);
        if (picture.Frames > 1) WebpWriter.DeclareTransparentBorder(webp);
        return WebpWriter.RemoveExifPrefix(webp);
    }

    // Returns null if libvips must encode the image.
    private static byte[]? EncodeWithLibwebp(WorkingImage picture, int? quality, int method, Enums.ForeignKeep keep)
    {
        if (quality is null || picture.Frames > 1 || keep != Enums.ForeignKeep.None) return null;
        if (!LibwebpEncoder.Accepts(picture.Image)) return null;
        // A streamed source can be read only once, but libvips needs the pixels too if the library fails.
        picture.Materialize();
        return LibwebpEncoder.Encode(picture.Image, quality.Value, method);
    }

    private static byte[] EncodeAvif(Image image, Transform transform, int effort, Enums.ForeignKeep keep)
    {
        var hdr = GetKeptHdr(transform, image);
        var isDeep = hdr is not null || image.Format == Enums.BandFormat.Ushort;
        // The smallest profile reserves the space for the code points.
        using var tagged = hdr is null ? image.Copy() : Colors.WithProfile(image, Placeholder.Value);
        var avif = tagged.HeifsaveBuffer(
            q: transform.Quality, lossless: transform.Lossless, compression: Enums.ForeignHeifCompression.Av1,
            bitdepth: isDeep ? HighBitDepth.AvifBits : BitsPerChannel,
            effort: EncodingDefaults.AvifEffort(effort), subsampleMode: ToSubsampleMode(transform.Subsampling),
            keep: hdr is null ? keep : keep | Enums.ForeignKeep.Icc);
        if (hdr is not null) AvifColor.Declare(avif, hdr);
        return avif;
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
        var isPlain = IsPlain(image, transform, keep) && compression > 0;
        if (EncodeWithPalette(image, transform, compression, keep, isPlain) is { } indexed) return indexed;
        if (compression == 0) return SaveUnfiltered(image, transform, compression, keep, hasPalette: false);
        return isPlain ? EncodePlainPng(image, transform, compression) : SavePng(image, transform, compression, keep);
    }

    // Returns null if the image gets no palette.
    private static byte[]? EncodeWithPalette(
        Image image, Transform transform, int compression, Enums.ForeignKeep keep, bool isPlain)
    {
        if (image.Format != Enums.BandFormat.Uchar) return null;
        var exact = PngPalette.FindColors(image, transform.Palette);
        if (isPlain && exact is not null) return PlainPng.EncodeIndexed(image, exact, compression);
        var allowsLoss = PngPalette.AllowsLoss(image, transform.Palette);
        if (!allowsLoss && exact is null) return null;
        var png = SaveUnfiltered(image, transform, compression, keep, hasPalette: true);
        // The quantizer of libvips can change nearly transparent colors even if all colors fit.
        return allowsLoss || PngPalette.IsExact(png, image) ? png : null;
    }

    // Filters do not help with palette indices or without compression.
    private static byte[] SaveUnfiltered(
        Image image, Transform transform, int compression, Enums.ForeignKeep keep, bool hasPalette) =>
        image.PngsaveBuffer(
            compression: compression, interlace: transform.Progressive, filter: Enums.ForeignPngFilter.None,
            palette: hasPalette, keep: keep);

    private static byte[] EncodePlainPng(Image image, Transform transform, int level) => PngFilters.Encode(
        image, (pixels, filter, _) => PlainPng.Encode(pixels, filter == Enums.ForeignPngFilter.All, level),
        content => transform.Effort is not null ? null : content switch
        {
            PngContent.Photo => PlainPng.EncodePhoto(image),
            PngContent.Flat => PlainPng.EncodeFlat(image),
            _ => PlainPng.Encode(image, isFiltered: true, GradientLevel),
        });

    private static byte[] SavePng(Image image, Transform transform, int compression, Enums.ForeignKeep keep)
    {
        return PngFilters.Encode(
            image, (pixels, filter, isFinal) => Save(pixels, filter, isFinal ? keep : default, compression),
            content => transform.Effort is null && content == PngContent.Photo
                ? Save(image, Enums.ForeignPngFilter.All, keep, PhotoLevel)
                : null);

        byte[] Save(Image pixels, Enums.ForeignPngFilter filter, Enums.ForeignKeep kept, int level) =>
            pixels.PngsaveBuffer(compression: level, interlace: transform.Progressive, filter: filter, keep: kept);
    }

    private static bool IsPlain(Image image, Transform transform, Enums.ForeignKeep keep) =>
        transform is { Progressive: false, Dpi: null } && keep == Enums.ForeignKeep.None
        && image.Format == Enums.BandFormat.Uchar;

    private static Enums.ForeignSubsample ToSubsampleMode(Subsampling subsampling) => subsampling switch
    {
        Subsampling.On => Enums.ForeignSubsample.On,
        Subsampling.Off => Enums.ForeignSubsample.Off,
        _ => Enums.ForeignSubsample.Auto,
    };

    // libvips writes an Exif block whenever it may. Without a notice, that is useful only for the resolution.
    private static Enums.ForeignKeep GetKeepFlags(Transform transform, WorkingImage picture)
    {
        var metadata = transform.Metadata == MetadataPolicy.Strip
            || (picture.Notices == CopyrightNotices.None && transform.Dpi is null)
                ? Enums.ForeignKeep.None
                : Enums.ForeignKeep.Exif | Enums.ForeignKeep.Xmp | Enums.ForeignKeep.Iptc;
        return KeepsProfile(transform, picture) ? metadata | Enums.ForeignKeep.Icc : metadata;
    }
}
