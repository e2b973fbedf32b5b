using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Decides whether to encode a PNG with a palette. An image with up to 256 colors is stored losslessly. A source image
/// that had a palette may have more colors, because scaling adds intermediate colors that can be quantized without
/// visible loss.
/// </summary>
internal static class PngPalette
{
    private const int PaletteMax = 256;
    private const int ScaledMax = 16 * PaletteMax;
    private const int RowsPerBatch = 16;

    /// <param name="image">An 8-bit image in memory.</param>
    /// <param name="use">The palette mode of the transform.</param>
    public static bool ShouldUse(Image image, PaletteUse use) => use switch
    {
        PaletteUse.Always => true,
        PaletteUse.Never => false,
        // 8-bit grayscale needs one byte per pixel with or without a palette.
        _ => image.Bands >= 3 && HasAtMost(image, image.Contains("palette") ? ScaledMax : PaletteMax),
    };

    // Reads a few rows at a time so that a photograph is ruled out early.
    private static bool HasAtMost(Image image, int colorsMax)
    {
        var colors = new HashSet<int>();
        using var region = Region.New(image);
        for (var top = 0; top < image.Height; top += RowsPerBatch)
        {
            var pixels = region.Fetch(0, top, image.Width, Math.Min(RowsPerBatch, image.Height - top));
            if (!Add(colors, pixels, image.Bands, colorsMax)) return false;
        }
        return true;
    }

    private static bool Add(HashSet<int> colors, ReadOnlySpan<byte> pixels, int bands, int colorsMax)
    {
        var last = 0;
        for (var at = 0; at < pixels.Length; at += bands)
        {
            var color = pixels[at] | (pixels[at + 1] << 8) | (pixels[at + 2] << 16);
            if (bands == 4) color |= pixels[at + 3] << 24;
            if (at > 0 && color == last) continue;
            last = color;
            if (colors.Add(color) && colors.Count > colorsMax) return false;
        }
        return true;
    }
}
