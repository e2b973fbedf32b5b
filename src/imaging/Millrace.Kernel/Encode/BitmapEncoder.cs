using Millrace.Imaging.Conversions;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;
using Sdcb.SimdCodecs.Abstractions;
using Sdcb.SimdCodecs.Bmp;
using Sdcb.SimdCodecs.Ico;

namespace Millrace.Kernel.Encode;

/// <summary>Encodes BMP and ICO files from 8-bit RGB or RGBA images.</summary>
internal static class BitmapEncoder
{
    private const int Rgba = 4;
    private const int DefaultDpi = 96;
    private const double MetersPerInch = 0.0254;

    // Leaves room for the headers within the 256 MiB that workers and edges accept as a result.
    private const long PixelBytesMax = 250_000_000;

    /// <summary>Encodes an uncompressed BMP with 24 bits per pixel, or 32 if the image has transparency.</summary>
    /// <param name="keep">The categories of metadata to retain. BMP can store only the ICC profile.</param>
    public static byte[] EncodeBmp(Image image, int? dpi, Enums.ForeignKeep keep)
    {
        if ((long)image.Width * image.Height * image.Bands > PixelBytesMax)
        {
            throw new ImageDecodeException(
                ConversionFailure.OutputTooLarge,
                "The BMP file would be larger than 250 MB. Request a smaller size or a compressed format.");
        }
        var raw = RawImage.From(image, keep & Enums.ForeignKeep.Icc);
        // Browsers ignore an alpha channel that is zero everywhere, and would show the image as opaque.
        if (raw.HasAlpha && BmpReader.IsAlphaUnused(raw.Pixels)) raw.Pixels[Rgba - 1] = 1;
        var resolution = (int)Math.Round((dpi ?? DefaultDpi) / MetersPerInch);
        return BmpEncoder.Encode(raw.Pixels, raw.Width, raw.Height, raw.Channels, new BmpEncodeOptions
        {
            IccProfile = raw.Notes.Profile,
            PixelsPerMeterX = resolution,
            PixelsPerMeterY = resolution,
        });
    }

    /// <summary>Encodes an icon with one image: a PNG at 256 pixels, and a 32-bit bitmap below that size.</summary>
    /// <param name="keep">The categories of metadata to retain. An ICC profile is applied instead of stored.</param>
    public static byte[] EncodeIco(Image image, Enums.ForeignKeep keep)
    {
        using var colors = keep.HasFlag(Enums.ForeignKeep.Icc) ? Colors.ToSrgb(image) : image.Copy();
        return IcoEncoder.Encode(
            colors.WriteToMemory<byte>(), colors.Width, colors.Height,
            colors.HasAlpha() ? PixelFormat.Rgba32 : PixelFormat.Rgb24);
    }
}
