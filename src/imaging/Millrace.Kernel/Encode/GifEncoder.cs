using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Encodes GIF. Scaling blends the colors of the source's palette, so a scaled still image gets a new one. An animation
/// keeps its palette, which compresses much better and does not flicker, and a small palette gains some blends.
/// </summary>
internal static class GifEncoder
{
    // libvips stores each color as an integer with red in the lowest byte.
    private const string PaletteField = "gif-palette";
    private const int Opaque = 0xFF << 24;
    private const int SmallPaletteMax = 32;

    // A few blends make text smooth, and each further one makes the file larger.
    private const int AddedMax = 10;

    // A color needs no entry if it is within about 28 levels of one in each channel.
    private const int SquaredErrorMax = 3 * 28 * 28;

    public static byte[] Encode(WorkingImage picture, Transform transform, int effort, Enums.ForeignKeep keep)
    {
        var reuses = picture.Image.Contains(PaletteField) && (picture.Frames > 1 || !picture.IsScaled)
            && ConversionSteps.AllHave(StepTraits.KeepsPalette, transform, picture.Plan);
        var isCompleted = reuses && picture.IsScaled && TryCompletePalette(picture);
        return picture.Image.GifsaveBuffer(
            effort: EncodingDefaults.GifEffort(effort), interlace: transform.Progressive, reuse: reuses,
            dither: isCompleted ? 0 : null, keep: keep);
    }

    private static bool TryCompletePalette(WorkingImage picture)
    {
        List<int> palette = [.. ((int[])picture.Image.Get(PaletteField)).Distinct()];
        if (palette.Count > SmallPaletteMax) return false;
        var colors = CountColors(picture);
        for (var added = 0; added < AddedMax; added++)
        {
            colors = Array.FindAll(colors, each => GetLeastError(each.Color) > SquaredErrorMax);
            if (colors.Length > 0) palette.Add(colors.MaxBy(each => each.Count * GetLeastError(each.Color)).Color);
        }
        picture.Apply(image => image.Mutate(x => x.Set(GValue.ArrayIntType, PaletteField, palette.ToArray())));
        return true;

        long GetLeastError(int color) => palette.Min(entry => GetError(entry, color));
    }

    // Returns one visible color from each occupied cell of 8 × 8 × 8 levels, with its number of pixels.
    private static (int Count, int Color)[] CountColors(WorkingImage picture)
    {
        picture.Materialize();
        var (cells, bands) = (new (int Count, int Color)[1 << 15], picture.Image.Bands);
        for (var frame = 0; frame < picture.Frames; frame++)
        {
            var pixels = picture.ReadFrame(frame);
            for (var at = 0; at < pixels.Length; at += bands)
            {
                if (bands == 4 && pixels[at + 3] < 128) continue;
                var (red, green, blue) = (pixels[at], pixels[at + 1], pixels[at + 2]);
                ref var cell = ref cells[(red >> 3) | (green >> 3 << 5) | (blue >> 3 << 10)];
                cell = (cell.Count + 1, red | (green << 8) | (blue << 16) | Opaque);
            }
        }
        return Array.FindAll(cells, cell => cell.Count > 0);
    }

    private static long GetError(int one, int other)
    {
        var sum = 0L;
        for (var shift = 0; shift < 24; shift += 8)
        {
            var difference = (byte)(one >> shift) - (byte)(other >> shift);
            sum += difference * difference;
        }
        return sum;
    }
}
