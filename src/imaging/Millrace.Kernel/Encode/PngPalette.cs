using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Whether a PNG is best written with a palette. Where 256 colours are enough, no pixel changes; a drawing that had a
/// palette gets some more by scaling, whose nearest nobody tells from them.
/// </summary>
internal static class PngPalette
{
    private const int PaletteMax = 256;
    private const int ScaledMax = 16 * PaletteMax;
    private const int RowsAtOnce = 16;

    /// <param name="image">Of 8 bits, in memory.</param>
    /// <param name="use">What was asked for.</param>
    public static bool Suits(Image image, PaletteUse use) => use switch
    {
        PaletteUse.Always => true,
        PaletteUse.Never => false,
        // Grey has no more than 256 levels, and needs a byte a pixel with or without a palette.
        _ => image.Bands >= 3 && HasAtMost(image, image.Contains("palette") ? ScaledMax : PaletteMax),
    };

    // A photograph is known after some rows.
    private static bool HasAtMost(Image image, int colorsMax)
    {
        var colors = new HashSet<int>();
        using var region = Region.New(image);
        for (var top = 0; top < image.Height; top += RowsAtOnce)
        {
            var pixels = region.Fetch(0, top, image.Width, Math.Min(RowsAtOnce, image.Height - top));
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
