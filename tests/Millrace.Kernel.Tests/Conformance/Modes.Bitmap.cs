using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>BMP and ICO files, as input and output.</summary>
internal static partial class Modes
{
    private static IEnumerable<Mode> Bmp()
    {
        yield return Magick("bmp", "rgb, OS/2", MagickFormat.Bmp2);
        yield return Magick("bmp", "rgb, Windows 3", MagickFormat.Bmp3);
        yield return Magick("bmp", "rgba", MagickFormat.Bmp, Fade);
        foreach (var sub in (string[])["RGB555", "RGB565"])
        {
            yield return Magick("bmp", sub, MagickFormat.Bmp, image =>
                image.Settings.SetDefine(MagickFormat.Bmp, "subtype", sub));
        }
        foreach (var colors in (uint[])[2, 16, 256])
        {
            yield return Magick("bmp", $"{colors} colors", MagickFormat.Bmp3, image => Reduce(image, colors));
        }
        yield return Magick("bmp", "256 colors, run lengths", MagickFormat.Bmp3, image =>
        {
            Reduce(image, 256);
            image.Settings.Compression = CompressionMethod.RLE;
        });
        yield return new Mode("bmp", "zero alpha", BitmapFiles.WithZeroAlpha).ExpectOriginal();
        yield return new Mode("bmp", "a PNG", picture => BitmapFiles.Embedding(
            picture.Png(), picture.Width, picture.Height)).ExpectOriginal();
        yield return new Mode("bmp", "a JPEG", picture => BitmapFiles.Embedding(
            picture.Encode(MagickFormat.Jpeg), picture.Width, picture.Height))
        { Expected = (picture, _) => Raster.From(picture.Encode(MagickFormat.Jpeg)) };
    }

    private static IEnumerable<Mode> Ico()
    {
        yield return Magick("ico", "one image", MagickFormat.Ico).ExpectOriginal();
        yield return new Mode("ico", "a PNG", picture => BitmapFiles.Icon((picture.Png(), 32))).ExpectOriginal();
        yield return Magick("ico", "alpha", MagickFormat.Ico, Fade);
        yield return Magick("ico", "16 colors", MagickFormat.Ico, image => Reduce(image, 16));
        yield return new Mode("ico", "several depths", picture => BitmapFiles.Icon(
            (Flopped(picture).Png(), 4), (picture.Encode(MagickFormat.Png24), 32), (Flopped(picture).Png(), 8),
            (picture.Crop(0, 0, 9, 9).Encode(MagickFormat.Png64), 64))).ExpectOriginal();
        yield return new Mode("ico", "several sizes", picture =>
        {
            using var images = new MagickImageCollection { picture.ToMagick(), picture.ToMagick() };
            images[0].Resize(16, 16);
            return images.ToByteArray(MagickFormat.Ico);
        }).ExpectOriginal();
    }

    private static IEnumerable<Mode> WrittenBitmaps() =>
        from format in (string[])["bmp", "ico"]
        from source in (Mode[])[
            Magick(format, "written", MagickFormat.Png24),
            Magick(format, "written with alpha", MagickFormat.Png32, Fade),
            new(format, "written from gray", picture => PngFile.Gray(picture)),
            new(format, "written from gray with alpha", picture => PngFile.GrayAlpha(Faded(picture)))]
        select source with { Transform = "format=" + format, ErrorMax = 0 };

    private static void Reduce(MagickImage image, uint colors)
    {
        image.Alpha(AlphaAction.Off);
        image.Quantize(new QuantizeSettings { Colors = colors, DitherMethod = DitherMethod.No });
        image.ColorType = ColorType.Palette;
    }
}
