namespace Millrace.Imaging.Info;

/// <summary>
/// Selects theme colors from an image: a vibrant and a muted color, each in a light, medium and dark variant. Colors
/// are chosen from the image's palette by saturation, lightness and pixel count.
/// </summary>
public static class DominantColors
{
    // The palette size, large enough to distinguish the tones of a photograph.
    private const int PaletteColors = 64;
    private const byte VisibleAlpha = 125;
    private const double SaturationWeight = 3;
    private const double LightnessWeight = 6.5;
    private const double PixelsWeight = 0.5;

    private static readonly Tone Light = new(0.55, 0.74, 1);
    private static readonly Tone Middle = new(0.3, 0.5, 0.7);
    private static readonly Tone Dark = new(0, 0.26, 0.45);
    private static readonly Tone Vibrant = new(0.35, 1, 1);
    private static readonly Tone Muted = new(0, 0.3, 0.4);

    // The theme colors to find, in priority order. Each palette color is used for at most one of them.
    private static readonly (string Name, Tone Saturation, Tone Lightness)[] Targets =
    [
        ("vibrant", Vibrant, Middle), ("light_vibrant", Vibrant, Light), ("dark_vibrant", Vibrant, Dark),
        ("muted", Muted, Middle), ("light_muted", Muted, Light), ("dark_muted", Muted, Dark),
    ];

    /// <summary>Returns the dominant colors by name.</summary>
    /// <param name="areAllMade">Whether to derive missing variants from the ones that were found.</param>
    public static IReadOnlyDictionary<string, InfoColor> Compute(PixelView pixels, bool areAllMade)
    {
        var swatches = Palette.Compute(pixels, PaletteColors).Where(swatch => swatch.Color.A >= VisibleAlpha).ToList();
        var most = swatches.Select(swatch => swatch.Pixels).DefaultIfEmpty(1).Max();
        var found = new Dictionary<string, Hsl>();
        foreach (var (name, saturation, lightness) in Targets)
        {
            var fitting = swatches.Where(swatch => Hsl.FromColor(swatch.Color) is var color
                && saturation.Contains(color.Saturation) && lightness.Contains(color.Lightness)).ToList();
            if (fitting.Count == 0) continue;
            var best = fitting.MaxBy(swatch => Score(swatch, saturation, lightness, most));
            swatches.Remove(best);
            found[name] = Hsl.FromColor(best.Color);
        }
        if (areAllMade && found.Count > 0) AddMissingVariants(found);
        return found.ToDictionary(each => each.Key, each => each.Value.ToColor());
    }

    private static double Score(Swatch swatch, Tone saturation, Tone lightness, int most)
    {
        var color = Hsl.FromColor(swatch.Color);
        return SaturationWeight * (1 - Math.Abs(color.Saturation - saturation.Target))
            + LightnessWeight * (1 - Math.Abs(color.Lightness - lightness.Target))
            + PixelsWeight * swatch.Pixels / most;
    }

    // Derives each missing variant from a color in the same saturation range, or else from any color that was found.
    private static void AddMissingVariants(Dictionary<string, Hsl> found)
    {
        var known = found.ToList();
        foreach (var (name, saturation, lightness) in Targets)
        {
            if (found.ContainsKey(name)) continue;
            var kin = known.FirstOrDefault(each => saturation.Contains(each.Value.Saturation), known[0]).Value;
            found[name] = new Hsl(kin.Hue, saturation.Clamp(kin.Saturation), lightness.Target);
        }
    }

    /// <summary>An allowed range and the preferred value within it.</summary>
    private readonly record struct Tone(double Least, double Target, double Most)
    {
        public bool Contains(double value) => value >= Least && value <= Most;

        public double Clamp(double value) => Math.Clamp(value, Least, Most);
    }

    /// <summary>A color as hue (0 to 6), saturation (0 to 1) and lightness (0 to 1).</summary>
    private readonly record struct Hsl(double Hue, double Saturation, double Lightness)
    {
        public static Hsl FromColor(InfoColor color)
        {
            var (red, green, blue) = (color.R / 255d, color.G / 255d, color.B / 255d);
            var (most, least) = (Math.Max(red, Math.Max(green, blue)), Math.Min(red, Math.Min(green, blue)));
            var (lightness, range) = ((most + least) / 2, most - least);
            if (range == 0) return new(0, 0, lightness);
            var hue = most == red ? ((green - blue) / range + 6) % 6
                : most == green ? (blue - red) / range + 2
                : (red - green) / range + 4;
            return new(hue, range / (1 - Math.Abs(2 * lightness - 1)), lightness);
        }

        public InfoColor ToColor()
        {
            var range = (1 - Math.Abs(2 * Lightness - 1)) * Saturation;
            var (between, least) = (range * (1 - Math.Abs(Hue % 2 - 1)), Lightness - range / 2);
            var (red, green, blue) = (int)Hue switch
            {
                0 => (range, between, 0d),
                1 => (between, range, 0d),
                2 => (0d, range, between),
                3 => (0d, between, range),
                4 => (between, 0d, range),
                _ => (range, 0d, between),
            };
            return new(ToByte(red + least), ToByte(green + least), ToByte(blue + least), byte.MaxValue);
        }

        private static byte ToByte(double value) => (byte)Math.Clamp(Math.Round(value * 255), 0, 255);
    }
}
