using System.Globalization;
using System.Text;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Formats other than JPEG, PNG, GIF, WebP, AVIF and TIFF.</summary>
internal static partial class Modes
{
    private static IEnumerable<Mode> Heic()
    {
        yield return new Mode("heic", "lossless", picture => Encoders.Heic(picture.Png())).ExpectOriginal();
        foreach (var chroma in (string[])["420", "422", "444"])
        {
            yield return new Mode("heic", "chroma " + chroma, picture => Encoders.Heic(
                picture.Png(), "-q", "95", "-p", "chroma=" + chroma))
            { ErrorMax = Lossy };
        }
        foreach (var bits in (string[])["10", "12"])
        {
            yield return new Mode("heic", bits + " bits", picture => Encoders.Heic(
                picture.Encode(MagickFormat.Png48), "-q", "95", "-b", bits))
            { ErrorMax = Lossy }.ExpectOriginal();
        }
        yield return new Mode("heic", "thumbnail", picture => Encoders.Heic(
            picture.Png(), "-q", "95", "-t", "16"))
        { ErrorMax = Lossy };
        for (var quarters = 0; quarters < 4; quarters++)
        {
            var turned = quarters;
            yield return new Mode("heic", $"turned by {90 * turned}", picture => HeicFile.Rotated(
                Encoders.Heic(picture.Png(), "-q", "95", "--no-alpha"), turned))
            { ErrorMax = Lossy };
        }
        for (var axis = 0; axis < 2; axis++)
        {
            var mirrored = axis;
            yield return new Mode("heic", "mirrored " + mirrored, picture => HeicFile.Mirrored(
                Encoders.Heic(picture.Png(), "-q", "95", "--no-alpha"), mirrored))
            { ErrorMax = Lossy };
        }
    }

    private static IEnumerable<Mode> Jxl()
    {
        yield return new Mode("jxl", "lossless", picture => Encoders.Jxl(picture.Png())).ExpectOriginal();
        yield return new Mode("jxl", "lossy", picture => Encoders.Jxl(picture.Png(), "-d", "0.5")) { ErrorMax = Lossy }
            .ExpectOriginal();
        yield return new Mode("jxl", "boxes", picture => Encoders.Jxl(picture.Png(), "-d", "0", "--container=1"))
            .ExpectOriginal();
        yield return new Mode("jxl", "16 bits", picture => Encoders.Jxl(picture.Encode(MagickFormat.Png48)))
            .ExpectOriginal();
        yield return new Mode("jxl", "progressive", picture => Encoders.Jxl(picture.Png(), "-d", "0.5", "-p"))
        { ErrorMax = Lossy }.ExpectOriginal();
    }

    private static IEnumerable<Mode> Vector()
    {
        yield return new Mode(
            "svg", "rectangles", picture => Encoding.UTF8.GetBytes(Drawing(picture))).ExpectOriginal();
        yield return new Mode("svg", "UTF-16", picture =>
            [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(Drawing(picture))]).ExpectOriginal();
        yield return Magick("pdf", "picture", MagickFormat.Pdf, image =>
        {
            image.Density = new Density(72);
            image.Settings.Compression = CompressionMethod.Zip;
        }).ExpectOriginal();
    }

    private static string Drawing(Raster picture)
    {
        var text = new StringBuilder("<?xml version='1.0'?><!-- drawn --><svg xmlns='http://www.w3.org/2000/svg' ");
        text.Append(CultureInfo.InvariantCulture, $"viewBox='0 0 {picture.Width} {picture.Height}' ");
        text.Append(CultureInfo.InvariantCulture, $"width='{picture.Width}px' shape-rendering='crispEdges'>");
        for (var y = 0; y < picture.Height; y++)
        {
            for (var x = 0; x < picture.Width; x++)
            {
                var color = picture[x, y];
                text.Append(CultureInfo.InvariantCulture, $"<path d='M{x} {y}h1v1h-1z' fill='");
                text.Append(CultureInfo.InvariantCulture, $"rgb({color.Red},{color.Green},{color.Blue})'/>");
            }
        }
        return text.Append("</svg>").ToString();
    }
}
