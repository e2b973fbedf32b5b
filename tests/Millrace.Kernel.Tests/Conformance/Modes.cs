using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Every supported input format, in the variants that common software produces.</summary>
internal static partial class Modes
{
    private const double Lossy = 5;

    public static IReadOnlyList<Mode> All { get; } =
    [
        .. Jpeg(), .. Png(), .. Gif(), .. Webp(), .. Avif(), .. Tiff(), .. Heic(), .. Jxl(), .. Bmp(), .. Ico(),
        .. Psd(), .. Vector(), .. Animated(), .. Pages(), .. Profiled(), .. Outputs(),
        .. WrittenBitmaps(), .. TransparentPsd(), .. LayeredPsd(),
    ];

    private static IEnumerable<Mode> Jpeg()
    {
        foreach (var sampling in (string[])["1x1", "2x1", "2x2", "1x2", "4x1"])
        {
            yield return Magick("jpeg", "chroma " + sampling, MagickFormat.Jpeg, image =>
                image.Settings.SetDefine(MagickFormat.Jpeg, "sampling-factor", sampling + ",1x1,1x1")) with
            { ErrorMax = Lossy };
        }
        yield return Magick("jpeg", "progressive", MagickFormat.Pjpeg) with { ErrorMax = Lossy };
        yield return Magick("jpeg", "grey", MagickFormat.Jpeg, image => image.Grayscale()) with { ErrorMax = Lossy };
        for (var orientation = 1; orientation <= 8; orientation++)
        {
            var turned = orientation;
            yield return new Mode("jpeg", "orientation " + turned, picture => Oriented.Jpeg(picture, turned)) with
            {
                ErrorMax = Lossy,
            };
        }
    }

    private static IEnumerable<Mode> Png()
    {
        foreach (var (name, format) in ((string, MagickFormat)[])[
            ("palette", MagickFormat.Png8), ("rgb", MagickFormat.Png24), ("rgba", MagickFormat.Png32),
            ("rgb 16 bits", MagickFormat.Png48), ("rgba 16 bits", MagickFormat.Png64)])
        {
            yield return Magick("png", name, format);
            yield return Magick("png", name + ", interlaced", format, Interlaced);
        }
        foreach (var bits in (uint[])[1, 2, 4, 8])
        {
            yield return Magick("png", $"grey {bits} bits", MagickFormat.Png, image =>
            {
                image.Grayscale();
                image.Depth = bits;
                image.Settings.SetDefine(MagickFormat.Png, "color-type", "0");
                image.Settings.SetDefine(MagickFormat.Png, "bit-depth", $"{bits}");
            });
        }
        yield return new Mode("png", "grey with alpha", PngFile.GrayAlpha);
    }

    private static IEnumerable<Mode> Gif()
    {
        yield return Magick("gif", "still", MagickFormat.Gif);
        yield return Magick("gif", "interlaced", MagickFormat.Gif, Interlaced);
        yield return Magick("gif", "87a", MagickFormat.Gif87);
    }

    private static IEnumerable<Mode> Webp()
    {
        yield return Magick("webp", "lossy", MagickFormat.WebP) with { ErrorMax = Lossy };
        yield return Magick("webp", "lossless", MagickFormat.WebP, image =>
            image.Settings.SetDefine(MagickFormat.WebP, "lossless", true));
        yield return Magick("webp", "lossy with alpha", MagickFormat.WebP, Fade) with { ErrorMax = Lossy };
    }

    private static IEnumerable<Mode> Avif()
    {
        yield return Magick("avif", "chroma 4:2:0", MagickFormat.Avif) with { ErrorMax = Lossy };
        yield return Magick("avif", "chroma 4:4:4", MagickFormat.Avif, image =>
            image.Settings.SetDefine(MagickFormat.Heic, "chroma", "444")) with
        { ErrorMax = Lossy };
        yield return Magick("avif", "alpha", MagickFormat.Avif, Fade) with { ErrorMax = Lossy };
    }

    private static IEnumerable<Mode> Tiff()
    {
        foreach (var compression in (CompressionMethod[])[
            CompressionMethod.NoCompression, CompressionMethod.LZW, CompressionMethod.Zip, CompressionMethod.RLE])
        {
            yield return Magick("tiff", "rgb " + compression, MagickFormat.Tiff, image =>
                image.Settings.Compression = compression);
        }
        yield return Magick("tiff", "jpeg", MagickFormat.Tiff, image =>
            image.Settings.Compression = CompressionMethod.JPEG) with
        { ErrorMax = Lossy };
        foreach (var endian in (Endian[])[Endian.MSB, Endian.LSB])
        {
            yield return Magick("tiff", "16 bits " + endian, MagickFormat.Tiff, image =>
            {
                image.Depth = 16;
                image.Settings.Endian = endian;
            });
            yield return Magick("tiff", "big " + endian, MagickFormat.Tiff64, image => image.Settings.Endian = endian);
        }
        yield return Magick("tiff", "alpha", MagickFormat.Tiff, Fade);
        yield return Magick("tiff", "grey", MagickFormat.Tiff, image => image.Grayscale());
        yield return Magick("tiff", "palette", MagickFormat.Tiff, image => image.ColorType = ColorType.Palette);
        yield return Magick("tiff", "fax", MagickFormat.Tiff, image =>
        {
            image.ColorType = ColorType.Bilevel;
            image.Settings.Compression = CompressionMethod.Group4;
        });
        yield return Magick("tiff", "planes", MagickFormat.Tiff, image => image.Settings.Interlace = Interlace.Plane);
        yield return Magick("tiff", "tiles", MagickFormat.Tiff, image =>
            image.Settings.SetDefine(MagickFormat.Tiff, "tile-geometry", "16x16"));
    }

    private static Mode Magick(
        string format, string name, MagickFormat written, Action<MagickImage>? change = null) =>
        new(format, name, picture =>
        {
            using var image = picture.ToMagick();
            image.Quality = 95;
            change?.Invoke(image);
            return image.ToByteArray(written);
        });

    private static void Interlaced(MagickImage image) => image.Settings.Interlace = Interlace.Line;

    // Fades from transparent on the left to opaque on the right.
    private static void Fade(MagickImage image)
    {
        using var alpha = new MagickImage("gradient:black-white", image.Height, image.Width);
        alpha.Rotate(270);
        image.Alpha(AlphaAction.Set);
        image.Composite(alpha, CompositeOperator.CopyAlpha);
    }
}
