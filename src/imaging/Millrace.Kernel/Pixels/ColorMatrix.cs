namespace Millrace.Kernel.Pixels;

/// <summary>
/// Converts 8-bit RGB to sRGB with one tone curve and a matrix, which is all that most RGB profiles contain. Both are
/// measured from a reference conversion, so the profile itself is never parsed.
/// </summary>
internal sealed class ColorMatrix
{
    private const int Levels = 256;

    // Linear light is a fixed-point number from -1.5 to 2.5, which holds the colors of ProPhoto RGB. The three channels
    // are added as fields of one integer.
    private const int One = 1 << 13;
    private const int Range = 4 * One;
    private const int Zero = 3 * One / 2;
    private const int FieldBits = 20;

    // Raising one channel from the first level to the second gives a color within sRGB for any common profile.
    private const byte Gray = 150;
    private const byte Raised = 170;

    private static readonly byte[] Encoded =
        [.. Enumerable.Range(-Zero, Range).Select(light => (byte)Math.Round(255 * ToSrgb((double)light / One)))];

    // The contribution of each level of each source channel to all three channels of the result.
    private readonly long[] _parts = new long[3 * Levels];

    private ColorMatrix()
    {
    }

    /// <summary>Measures a conversion. The caller must verify that the result matches it.</summary>
    /// <param name="convert">Converts 8-bit RGB pixels to 16-bit sRGB.</param>
    public static ColorMatrix Measure(Func<byte[], ushort[]> convert)
    {
        byte[] grays = [.. Enumerable.Range(0, 3 * Levels).Select(i => (byte)(i / 3))];
        var light = Array.ConvertAll(
            convert([.. grays, Raised, Gray, Gray, Gray, Raised, Gray, Gray, Gray, Raised]),
            value => ToLinear(value / (double)ushort.MaxValue));
        var matrix = new ColorMatrix();
        for (var i = 0; i < 9; i++)
        {
            var (from, to) = Math.DivRem(i, 3);
            var weight = (light[grays.Length + i] - light[(3 * Gray) + to])
                / (light[(3 * Raised) + to] - light[(3 * Gray) + to]);
            for (var level = 0; level < Levels; level++)
            {
                var part = (long)Math.Round(weight * light[(3 * level) + to] * One) + (from == 0 ? Zero : 0);
                matrix._parts[(from * Levels) + level] += part << (to * FieldBits);
            }
        }
        return matrix;
    }

    /// <summary>Converts pixels of three bytes in place.</summary>
    public void Apply(Span<byte> pixels)
    {
        var parts = _parts.AsSpan(0, 3 * Levels);
        var encoded = Encoded.AsSpan(0, Range);
        for (; pixels.Length >= 3; pixels = pixels[3..])
        {
            var sum = parts[pixels[0]] + parts[Levels + pixels[1]] + parts[(2 * Levels) + pixels[2]];
            pixels[0] = encoded[(int)sum & (Range - 1)];
            pixels[1] = encoded[(int)(sum >> FieldBits) & (Range - 1)];
            pixels[2] = encoded[(int)(sum >> (2 * FieldBits)) & (Range - 1)];
        }
    }

    private static double ToLinear(double value) =>
        value <= 0.04045 ? value / 12.92 : Math.Pow((value + 0.055) / 1.055, 2.4);

    private static double ToSrgb(double light) => light switch
    {
        <= 0.0031308 => Math.Max(0, light * 12.92),
        < 1 => (1.055 * Math.Pow(light, 1 / 2.4)) - 0.055,
        _ => 1,
    };
}
