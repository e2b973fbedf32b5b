using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Decides whether to encode a PNG with a palette. An image with up to 256 colors is stored losslessly. A source image
/// that had a palette may have more colors, because scaling adds intermediate colors that can be quantized without
/// visible loss.
/// </summary>
internal static class PngPalette
{
    public const int CacheSlots = 4096;

    private const int PaletteMax = 256;
    private const int ScaledMax = 16 * PaletteMax;

    // A run of one color is skipped if it includes a multiple of this offset, where RGB and RGBA pixels both start.
    private const int RunCheckBytes = 96;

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

    /// <summary>Returns the place of a color in a cache with <see cref="CacheSlots"/> entries.</summary>
    public static int GetSlot(uint color) => (int)(color * 0x9E37_79B1 / ((uint.MaxValue / CacheSlots) + 1));

    // Returns null if there are too many colors, which rules out a photograph after a few rows.
    private static HashSet<uint>? Count(Image image, int colorsMax)
    {
        var (colors, bands) = (new HashSet<uint>(), image.Bands);
        // A cache of the set. At first, no slot holds a color that belongs there.
        var seen = new uint[CacheSlots];
        seen[GetSlot(0)] = 1;
        return ImageRows.ReadWhile(image, row => Add(colors, seen, row, bands) <= colorsMax) ? colors : null;
    }

    private static int Add(HashSet<uint> colors, uint[] seen, ReadOnlySpan<byte> row, int bands)
    {
        for (var at = 0; at < row.Length; at += bands)
        {
            var color = ReadColor(row, at, bands);
            if (seen[GetSlot(color)] != color) colors.Add(color);
            seen[GetSlot(color)] = color;
            if (at % RunCheckBytes == 0) at += row[at..].CommonPrefixLength(row[(at + bands)..]) / bands * bands;
        }
        return colors.Count;
    }
}
