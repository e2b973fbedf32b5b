using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Decides whether to encode a PNG with a palette. Unless a transform asks for more, the palette loses no color.
/// </summary>
internal static class PngPalette
{
    public const int CacheSlots = 4096;

    private const int PaletteMax = 256;

    // A run of one color is skipped if it includes a multiple of this offset, where RGB and RGBA pixels both start.
    private const int RunCheckBytes = 96;

    /// <summary>Returns whether the image gets a palette even if it has too many colors.</summary>
    public static bool AllowsLoss(Image image, PaletteUse use) =>
        use == PaletteUse.Always || (use == PaletteUse.Source && image.Bands >= 3 && image.Contains("palette"));

    /// <summary>Returns all colors in ascending order, or null unless the image gets an exact palette.</summary>
    /// <param name="image">An 8-bit image in memory. Gray needs one byte per pixel with or without a palette.</param>
    public static uint[]? FindColors(Image image, PaletteUse use) =>
        use is PaletteUse.Auto or PaletteUse.Source && image.Bands >= 3 ? Count(image)?.Order().ToArray() : null;

    /// <summary>Returns whether a PNG has exactly the pixels of an image.</summary>
    public static bool IsExact(byte[] png, Image image)
    {
        using var decoded = Image.NewFromBuffer(png, access: Enums.Access.Sequential);
        using var found = image.HasAlpha() && !decoded.HasAlpha() ? decoded.AddAlpha() : decoded.Copy();
        using var equal = found.Equal(image);
        return equal.Min() > 0;
    }

    /// <summary>Returns an RGB or RGBA pixel as a little-endian RGBA integer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static uint ReadColor(ReadOnlySpan<byte> pixels, int at, int bands) => bands == 4
        ? BinaryPrimitives.ReadUInt32LittleEndian(pixels[at..])
        : 0xFF00_0000 | (uint)(pixels[at] | (pixels[at + 1] << 8) | (pixels[at + 2] << 16));

    /// <summary>Returns the place of a color in a cache with <see cref="CacheSlots"/> entries.</summary>
    public static int GetSlot(uint color) => (int)(color * 0x9E37_79B1 / ((uint.MaxValue / CacheSlots) + 1));

    // Returns null if there are too many colors, which rules out a photograph after a few rows.
    private static HashSet<uint>? Count(Image image)
    {
        var (colors, bands) = (new HashSet<uint>(), image.Bands);
        // A cache of the set. At first, no slot holds a color that belongs there.
        var seen = new uint[CacheSlots];
        seen[GetSlot(0)] = 1;
        return ImageRows.ReadWhile(image, row => Add(colors, seen, row, bands) <= PaletteMax) ? colors : null;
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
