using Millrace.Imaging.Formats.Bmp;
using Millrace.Imaging.Formats.Gif;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Jxl;
using Millrace.Imaging.Formats.Pdf;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Psd;
using Millrace.Imaging.Formats.Svg;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Formats.Webp;

namespace Millrace.Imaging.Formats.Probing;

/// <summary>
/// Reads the declared properties of an encoded image without decoding or decompressing it, so that decompression bombs
/// can be rejected early. The probe is stateless, bounds-checked and fuzz-tested, and never throws.
/// </summary>
/// <remarks>
/// For PNG, AVIF and still WebP, only the header is read. JPEG, GIF, animated WebP and TIFF are scanned once to count
/// scans or frames, at about 3 ns per byte in the worst case, up to the caps in <see cref="ImageHeader"/>.
/// If a header is wrong in a way that only decoding reveals, the kernel's resource limits still apply.
/// </remarks>
public static class HeaderProbe
{
    /// <summary>Reads the header of an encoded image.</summary>
    /// <param name="bytes">
    /// The encoded image. If it is incomplete, only the frames and scans present are counted.
    /// </param>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes) => DetectFormat(bytes) switch
    {
        _ when bytes.IsEmpty => new ProbeError(ProbeFailure.Empty, "The image is empty."),
        ImageFormat.Jpeg => JpegHeader.Read(bytes),
        ImageFormat.Png => AnimatedPngHeader.Read(bytes),
        ImageFormat.Webp => WebpHeader.Read(bytes),
        ImageFormat.Avif => AvifHeader.Read(bytes),
        ImageFormat.Gif => GifHeader.Read(bytes),
        ImageFormat.Tiff => TiffHeader.Read(bytes),
        ImageFormat.Heic => HeicHeader.Read(bytes),
        ImageFormat.Jxl => JxlHeader.Read(bytes),
        ImageFormat.Bmp => BmpHeader.Read(bytes),
        ImageFormat.Ico => IcoHeader.Read(bytes),
        ImageFormat.Svg => SvgHeader.Read(bytes),
        ImageFormat.Psd => PsdHeader.Read(bytes),
        ImageFormat.Pdf => PdfHeader.Read(bytes),
        { } video => VideoProbe.Read(bytes, video),
        _ when CameraRaw.HasSignature(bytes) => CameraRaw.Rejection,
        _ => ProbeError.Unsupported(UnsupportedFormats.Describe(bytes)),
    };

    /// <summary>
    /// Reads the color encoding declared in the header. Returns null if the ICC profile applies, or sRGB without one.
    /// </summary>
    /// <param name="format">The format returned by <see cref="Read"/>.</param>
    public static ColorDescription? ReadColor(ReadOnlySpan<byte> bytes, ImageFormat format) => format switch
    {
        ImageFormat.Png => PngHeader.ReadColor(bytes),
        ImageFormat.Avif => AvifHeader.ReadColor(bytes),
        _ => null,
    };

    /// <summary>Reads the code points in the colr box of an AVIF, or returns null.</summary>
    public static CodePoints? ReadAvifCodePoints(ReadOnlySpan<byte> bytes) => AvifHeader.ReadCodePoints(bytes);

    /// <summary>Returns whether a JPEG has 12-bit sample precision.</summary>
    public static bool Is12BitJpeg(ReadOnlySpan<byte> bytes) => JpegHeader.Is12Bit(bytes);

    /// <summary>Returns the JPEG or PNG file that a BMP contains in place of pixels, or an empty span.</summary>
    public static ReadOnlySpan<byte> GetFileInBmp(ReadOnlySpan<byte> bytes) => BmpHeader.GetEmbeddedFile(bytes);

    /// <summary>Returns whether a PNG is animated and its default image is not a frame of the animation.</summary>
    public static bool HasPngPoster(ReadOnlySpan<byte> bytes) => AnimatedPngHeader.HasPoster(bytes);

    /// <summary>Detects the format from the magic bytes. Returns null if the format is not supported.</summary>
    /// <param name="bytes">The encoded image, or its first bytes.</param>
    public static ImageFormat? DetectFormat(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xFF, 0xD8, 0xFF, ..] => ImageFormat.Jpeg,
        [0x89, (byte)'P', (byte)'N', (byte)'G', 0x0D, 0x0A, 0x1A, 0x0A, ..] => ImageFormat.Png,
        _ when bytes.StartsWith("RIFF"u8) && new ByteReader(bytes).MatchesAt(8, "WEBP"u8) => ImageFormat.Webp,
        _ when bytes.StartsWith("GIF87a"u8) || bytes.StartsWith("GIF89a"u8) => ImageFormat.Gif,
        _ when TiffHeader.Matches(bytes) => ImageFormat.Tiff,
        _ when AvifHeader.Matches(bytes) => ImageFormat.Avif,
        _ when HeicHeader.Matches(bytes) => ImageFormat.Heic,
        _ when JxlHeader.Matches(bytes) => ImageFormat.Jxl,
        _ when BmpHeader.Matches(bytes) => ImageFormat.Bmp,
        _ when IcoHeader.Matches(bytes) => ImageFormat.Ico,
        _ when PsdHeader.Matches(bytes) => ImageFormat.Psd,
        _ when SvgHeader.Matches(bytes) => ImageFormat.Svg,
        _ => VideoProbe.DetectFormat(bytes) ?? (PdfHeader.Matches(bytes) ? ImageFormat.Pdf : null),
    };
}
