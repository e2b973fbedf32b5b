using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>Photoshop documents, with and without a flattened image.</summary>
internal static partial class Modes
{
    private static IEnumerable<Mode> Psd()
    {
        yield return Magick("psd", "rgb", MagickFormat.Psd);
        yield return Magick("psd", "run lengths", MagickFormat.Psd, image =>
            image.Settings.Compression = CompressionMethod.RLE);
        yield return Magick("psd", "16 bits", MagickFormat.Psd, image => image.Depth = 16);
        yield return Magick("psd", "gray", MagickFormat.Psd, image => image.Grayscale());
        yield return Magick("psd", "large", MagickFormat.Psb);
    }

    private static IEnumerable<Mode> TransparentPsd()
    {
        foreach (var bits in (int[])[8, 16])
        {
            foreach (var colors in (int[])[PsdDocument.Gray, PsdDocument.Rgb, PsdDocument.Cmyk])
            {
                // ImageMagick reverses the blending with white only for RGB, and ignores the transparency of a
                // flattened image with 16-bit layers. The expected pixels are those of the only layer.
                yield return new Mode("psd", $"transparent, {colors} colors, {bits} bits", picture =>
                    new PsdDocument(Faded(picture), new PsdTestLayer(Faded(picture)))
                    {
                        Colors = colors,
                        Bits = bits,
                        Profile = colors == PsdDocument.Cmyk ? ColorProfiles.USWebCoatedSWOP.ToByteArray() : null,
                    }.Write())
                {
                    ErrorMax = colors == PsdDocument.Cmyk ? ProfileTolerance : 1,
                    Expected = (_, file) => DecodeOnlyLayer(file),
                };
            }
        }
    }

    private static IEnumerable<Mode> LayeredPsd() =>
        from bits in (int[])[8, 16]
        from isLarge in (bool[])[false, true]
        from compression in Enumerable.Range(0, 4)
        select new Mode("psd", $"layers, {bits} bits, compression {compression}, large: {isLarge}", picture =>
            (Layered(picture) with { Bits = bits, IsLarge = isLarge, Compression = compression }).Write())
        {
            // ImageMagick composites the 8-bit variant, which has the same pixels.
            Expected = (picture, _) => Flatten(Layered(picture).Write()),
        };

    // The layers overlap each other and the edges of the canvas. ImageMagick misreads masks that reveal the outside.
    private static PsdDocument Layered(Raster picture) => new(
        picture,
        new PsdTestLayer(Faded(picture), Left: -3, Top: -2),
        new PsdTestLayer(Flopped(picture), Left: 9, Top: 7) { Opacity = 128 },
        new PsdTestLayer(picture) { IsHidden = true },
        new PsdTestLayer(Raster.Noise(12, 10), Left: 2, Top: 5) { Mask = (Raster.Noise(5, 20, seed: 2), 4, 3, 0) })
    { HasFlattened = false };

    // Magick.NET darkens the translucent pixels below a hidden layer, so the distribution's ImageMagick is used.
    private static Raster Flatten(byte[] file) => Raster.From(
        new ExternalTool("convert", "imagemagick").Run(file, "in.psd", "out.png", "in.psd[0]", "png32:out.png"));

    private static Raster DecodeOnlyLayer(byte[] file)
    {
        using var images = new MagickImageCollection(file);
        var layer = images[1];
        if (layer.ColorSpace == ColorSpace.CMYK)
        {
            (layer.RenderingIntent, layer.BlackPointCompensation) = (RenderingIntent.Relative, true);
            layer.TransformColorSpace(ColorProfiles.USWebCoatedSWOP, ColorProfiles.SRGB);
        }
        return Raster.From(layer);
    }

    // Fades from transparent on the left to opaque on the right.
    private static Raster Faded(Raster picture) => Raster.Paint(picture.Width, picture.Height, (x, y) =>
        picture[x, y] with { Alpha = (byte)Math.Clamp((400 * x / picture.Width) - 50, 0, 255) });
}
