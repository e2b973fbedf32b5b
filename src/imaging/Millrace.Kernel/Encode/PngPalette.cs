using System.Buffers.Binary;
using System.Runtime.CompilerServices;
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
        PaletteUse.Source when image.Bands >= 3 && image.Contains("palette") => true,
        // 8-bit grayscale needs one byte per pixel with or without a palette.
        _ => image.Bands >= 3 && Count(image, image.Contains("palette") ? ScaledMax : PaletteMax) is not null,
    };

    /// <summary>Returns all colors in ascending order, or null unless the image gets an exact palette.</summary>
    /// <inheritdoc cref="ShouldUse" path="/param"/>
    public static uint[]? FindColors(Image image, PaletteUse use) =>
        use is PaletteUse.Auto or PaletteUse.Source && image.Bands >= 3
            ? Count(image, PaletteMax)?.Order().ToArray()
            : null;

    /// <summary>Returns an RGB or RGBA pixel as a little-endian RGBA integer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static uint ReadColor(ReadOnlySpan<byte> pixels, int at, int bands) => bands == 4
        ? BinaryPrimitives.ReadUInt32LittleEndian(pixels[at..])
        : 0xFF00_0000 | (uint)(pixels[at] | (pixels[at + 1] << 8) | (pixels[at + 2] << 16));

    // Returns null if there are too many colors. Reads a few rows at a time so that a photograph is ruled out early.
    private static HashSet<uint>? Count(Image image, int colorsMax)
    {
        var colors = new HashSet<uint>();
        using var region = Region.New(image);
        for (var top = 0; top < image.Height; top += RowsPerBatch)
        {
            var pixels = region.Fetch(0, top, image.Width, Math.Min(RowsPerBatch, image.Height - top));
            if (!Add(colors, pixels, image.Bands, colorsMax)) return null;
        }
        return colors;
    }

    private static bool Add(HashSet<uint> colors, ReadOnlySpan<byte> pixels, int bands, int colorsMax)
    {
        var last = 0u;
        for (var at = 0; at < pixels.Length; at += bands)
        {
            var color = ReadColor(pixels, at, bands);
            if (at > 0 && color == last) continue;
            last = color;
            if (colors.Add(color) && colors.Count > colorsMax) return false;
        }
        return true;
    }
}
