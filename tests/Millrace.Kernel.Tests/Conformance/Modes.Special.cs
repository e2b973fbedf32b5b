using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Animations, multi-page files, color profiles and output formats.</summary>
internal static partial class Modes
{
    private const string AnimatedOutput = "format=webp&lossless=true";

    // The tolerance for color space conversions, which the kernel and ImageMagick perform separately.
    private const double ProfileTolerance = 4;

    private static IEnumerable<Mode> Animated()
    {
        foreach (var disposal in (GifDisposeMethod[])[
            GifDisposeMethod.None, GifDisposeMethod.Background, GifDisposeMethod.Previous])
        {
            yield return new Mode("gif", "disposal " + disposal, picture => Patched(picture, disposal))
            {
                Transform = AnimatedOutput,
                Decode = Stacked,
            };
        }
        yield return new Mode("webp", "animation", picture =>
        {
            using var frames = new MagickImageCollection { picture.ToMagick(), Flopped(picture).ToMagick() };
            foreach (var frame in frames)
            {
                frame.AnimationDelay = 10;
                frame.Settings.SetDefine(MagickFormat.WebP, "lossless", true);
            }
            return frames.ToByteArray(MagickFormat.WebP);
        })
        { Transform = AnimatedOutput, Decode = Stacked };
        yield return new Mode("png", "animation", picture => PngFile.Animated([picture, Flopped(picture)]))
        {
            Transform = AnimatedOutput,
            Decode = Stacked,
            Expected = (picture, _) => Stack([picture, Flopped(picture)]),
        };
        yield return new Mode("png", "poster", picture => PngFile.Animated([picture], Flopped(picture)))
            .ExpectOriginal();
        yield return InAdobeRgb("png", picture => PngFile.Animated(
            [picture, Flopped(picture)], profile: ColorProfiles.AdobeRGB1998.ToByteArray())) with
        { Name = "animation in Adobe RGB", Transform = AnimatedOutput };
    }

    private static IEnumerable<Mode> Pages()
    {
        foreach (var format in (MagickFormat[])[MagickFormat.Tiff, MagickFormat.Gif, MagickFormat.Pdf])
        {
            var name = format.ToString().ToLowerInvariant();
            yield return new Mode(name, "second page", picture =>
            {
                using var pages = new MagickImageCollection { Flopped(picture).ToMagick(), picture.ToMagick() };
                foreach (var page in pages)
                {
                    page.Density = new Density(72);
                    page.Settings.Compression = CompressionMethod.Zip;
                }
                return pages.ToByteArray(format);
            })
            { Transform = "page=1&format=png", ErrorMax = format == MagickFormat.Gif ? Lossy : 1 }.ExpectOriginal();
        }
    }

    private static IEnumerable<Mode> Profiled()
    {
        foreach (var format in (MagickFormat[])[
            MagickFormat.Jpeg, MagickFormat.Png24, MagickFormat.Tiff, MagickFormat.WebP, MagickFormat.Psd])
        {
            var name = format == MagickFormat.Png24 ? "png" : format.ToString().ToLowerInvariant();
            yield return InAdobeRgb(name, picture => Tagged(picture, format));
        }
        // The encoder's loss alone can exceed the tolerance on a narrow image, so the decoded file is expected.
        yield return new("heic", "Adobe RGB", picture => Encoders.Heic(Tagged(picture, MagickFormat.Png24), "-q", "95"))
        {
            ErrorMax = ProfileTolerance,
            Expected = (_, file) => DecodeToSrgb(file),
        };
        yield return InAdobeRgb("jxl", picture => Encoders.Jxl(Tagged(picture, MagickFormat.Png24)));
    }

    private static IEnumerable<Mode> Outputs()
    {
        foreach (var (format, options, errorMax) in ((string, string, double)[])[
            ("jpeg", "&quality=95", Lossy), ("png", "", 0), ("webp", "&lossless=true", 0),
            ("avif", "&lossless=true", 0), ("gif", "", Lossy), ("tiff", "", 0), ("heic", "&lossless=true", 0),
            ("heic", "&quality=90", Lossy), ("heic", "", Lossy), ("jxl", "&lossless=true", 0),
            ("jxl", "&quality=92", Lossy)])
        {
            yield return new Mode(format, "written" + options, picture => picture.Png())
            {
                Transform = "format=" + format + options,
                ErrorMax = errorMax,
            }.ExpectOriginal();
        }
    }

    private static Mode InAdobeRgb(string format, Func<Raster, byte[]> encode) => new(format, "Adobe RGB", encode)
    {
        ErrorMax = ProfileTolerance,
        Expected = (picture, _) => DecodeToSrgb(Tagged(picture, MagickFormat.Png24)),
    };

    private static Raster DecodeToSrgb(byte[] file)
    {
        using var image = new MagickImage(file)
        {
            RenderingIntent = RenderingIntent.Relative,
            BlackPointCompensation = true,
        };
        Assert.True(image.TransformColorSpace(ColorProfiles.SRGB), "The source image has no color profile.");
        return Raster.From(image);
    }

    private static byte[] Tagged(Raster picture, MagickFormat format)
    {
        using var image = picture.ToMagick();
        image.HasAlpha = false;
        image.SetProfile(ColorProfiles.AdobeRGB1998);
        image.Quality = 95;
        return image.ToByteArray(format);
    }

    // Three frames: the image, a patch that uses the given disposal method, and a second patch.
    private static byte[] Patched(Raster picture, GifDisposeMethod disposal)
    {
        using var frames = new MagickImageCollection
        {
            picture.ToMagick(),
            Raster.Paint(9, 7, (_, _) => ColorAssert.Red).ToMagick(),
            Raster.Paint(5, 6, (_, _) => ColorAssert.Blue).ToMagick(),
        };
        var (width, height) = ((uint)picture.Width, (uint)picture.Height);
        for (var i = 0; i < frames.Count; i++)
        {
            frames[i].Page = new MagickGeometry(3 * i, 2 * i, width, height);
            frames[i].AnimationDelay = 10;
            frames[i].GifDisposeMethod = i == 0 ? GifDisposeMethod.None : disposal;
        }
        return frames.ToByteArray(MagickFormat.Gif);
    }

    private static Raster Flopped(Raster picture) => Raster.Paint(
        picture.Width, picture.Height, (x, y) => picture[picture.Width - 1 - x, y]);

    private static Raster Stacked(byte[] encoded) => Stack(Raster.Frames(encoded));

    // Stacks the frames vertically.
    private static Raster Stack(IReadOnlyList<Raster> frames)
    {
        var (width, height) = (frames[0].Width, frames[0].Height);
        return Raster.Paint(width, height * frames.Count, (x, y) => Opaque(frames[y / height][x, y % height]));

        // Ignores the color of fully transparent pixels.
        static Color Opaque(Color color) => color.Alpha == 0 ? default : color;
    }
}
