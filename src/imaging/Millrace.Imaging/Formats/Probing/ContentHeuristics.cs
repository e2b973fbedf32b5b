using Millrace.Imaging.Formats.Bmp;
using Millrace.Imaging.Formats.Jxl;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Imaging.Formats.Probing;

/// <summary>Guesses the type of content in an encoded image from its header and file size.</summary>
public static class ContentHeuristics
{
    /// <summary>
    /// The minimum bits per pixel of a losslessly compressed photograph. Most graphics need less than one bit.
    /// </summary>
    private const int BitsMin = 5;

    /// <summary>
    /// The minimum pixel count of a photograph. Smaller images are usually icons, whose file size is dominated by the
    /// header.
    /// </summary>
    private const int PixelsMin = 10_000;

    private const byte WebpAlpha = 0x10;

    // The number of leading bytes to search for metadata, large enough to include an ICC profile.
    private const int HeadBytes = 64 * 1024;

    /// <summary>Adds the shape and the kind of content to a probed header.</summary>
    /// <param name="bytes">The complete encoded image.</param>
    public static ImageHeader Complete(ImageHeader header, ReadOnlySpan<byte> bytes) =>
        ShapeProbe.AddShape(header, bytes) with
        {
            IsOpaque = !MayBeTransparent(bytes, header.Format),
            IsPhotograph = IsOpaquePhotograph(bytes, header),
            Hdr = HdrProbe.Detect(bytes, header.Format),
        };

    /// <summary>
    /// Returns whether the image is probably an opaque photograph, for which JPEG is about a tenth of the size of PNG.
    /// </summary>
    /// <param name="bytes">The complete encoded image.</param>
    public static bool IsOpaquePhotograph(ReadOnlySpan<byte> bytes, ImageHeader header)
    {
        if (header.Frames > 1 && header.Format != ImageFormat.Tiff) return false;
        if (header.Format == ImageFormat.Jpeg || header.Format.IsVideo())
            return !MayBeTransparent(bytes, header.Format);
        if (header.PixelsPerFrame < PixelsMin || MayBeTransparent(bytes, header.Format)) return false;
        var isLossy = header.Format is ImageFormat.Avif or ImageFormat.Heic or ImageFormat.Jxl
            || (header.Format == ImageFormat.Webp && Head(bytes).IndexOf("VP8 "u8) >= 0);
        return isLossy || bytes.Length * 8L / header.PixelsPerFrame >= BitsMin;
    }

    /// <summary>
    /// Returns whether the image probably consists of text, flat colors and gradients: a drawing, or a PNG that
    /// compresses too well to be a photograph.
    /// </summary>
    /// <param name="length">The size of the encoded image in bytes.</param>
    public static bool IsGraphic(int length, ImageHeader header) => header.Format.IsVector()
        || (header.Format == ImageFormat.Png && header.PixelsPerFrame >= PixelsMin
            && length * 8L / header.PixelsPerFrame < BitsMin);

    private static ReadOnlySpan<byte> Head(ReadOnlySpan<byte> bytes) => bytes[..Math.Min(bytes.Length, HeadBytes)];

    /// <summary>Returns false only if the header shows that the image has no transparency.</summary>
    public static bool MayBeTransparent(ReadOnlySpan<byte> bytes, ImageFormat format)
    {
        var reader = new ByteReader(bytes);
        return format switch
        {
            ImageFormat.Jpeg => false,
            ImageFormat.Png => !reader.TryByte(25, out var kind) || kind is 3 or 4 or 6 || bytes.IndexOf("tRNS"u8) >= 0,
            ImageFormat.Webp when reader.MatchesAt(12, "VP8X"u8) =>
                !reader.TryByte(20, out var flags) || (flags & WebpAlpha) != 0,
            // The alpha flag follows the 14-bit width and height.
            ImageFormat.Webp when reader.MatchesAt(12, "VP8L"u8) =>
                !reader.TryByte(24, out var last) || (last & 0x10) != 0,
            ImageFormat.Webp => false,
            // Phones also store depth and gain maps as auxiliary images. Only the type name identifies alpha.
            ImageFormat.Avif or ImageFormat.Heic =>
                Head(bytes).IndexOf("auxiliary:alpha"u8) >= 0 || Head(bytes).IndexOf("auxid:1\0"u8) >= 0,
            ImageFormat.Bmp => !BmpHeader.Is24Bit(bytes),
            ImageFormat.Jxl => JxlHeader.ReadFields(bytes).ExtraChannels > 0,
            ImageFormat.Tiff => TiffLayout.Read(bytes) is not { HasAlpha: false },
            _ => !format.IsVideo() || VideoProbe.ReadTrack(bytes) is { HasAlpha: true },
        };
    }
}
