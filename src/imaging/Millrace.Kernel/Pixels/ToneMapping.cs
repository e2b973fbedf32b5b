using Millrace.Imaging.Formats;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Converts PQ and HLG to sRGB. All channels of a pixel get the gain of the brightest one, which preserves the hue.
/// </summary>
internal static class ToneMapping
{
    // A saturated color at the peak of PQ stays below this multiple of reference white.
    private const double LightMax = 100;
    private const int Steps = ushort.MaxValue + 1;

    private static readonly Lazy<float[]> Gains =
        new(() => Tabulate(Steps, number => ToneCurves.GetGain(number * LightMax)));

    /// <param name="image">8-bit or 16-bit RGB, with or without alpha.</param>
    /// <param name="space">The 8-bit or 16-bit sRGB interpretation of the result.</param>
    public static Image Apply(Image image, ColorDescription coding, Enums.Interpretation space)
    {
        var levels = image.Format == Enums.BandFormat.Uchar ? byte.MaxValue + 1 : Steps;
        using var picture = new WorkingImage(image.ExtractBand(0, n: 3), frames: 1);
        picture.Apply(colors => Map(colors, Tabulate(levels, number => ToneCurves.ToHdrLight(coding.Curve, number))));
        using var matrix = Image.NewFromArray(IccProfileBuilder.GetMatrixToSrgb(coding.Primaries));
        picture.Apply(light => light.Recomb(matrix));
        if (coding.Curve == TransferCurve.Hlg) picture.Apply(ToDisplayLight);
        picture.Apply(Compress);
        if (image.HasAlpha())
        {
            using var alpha = image.ExtractBand(3);
            using var unit = alpha / (levels - 1.0);
            picture.Apply(light => light.Bandjoin(unit));
        }

        picture.Apply(light => light.Copy(interpretation: Enums.Interpretation.Scrgb));
        picture.Apply(Colors.WithoutProfile);
        return picture.Image.Colourspace(space);
    }

    // HLG applies its system gamma to the luminance (ITU-R BT.2100).
    private static Image ToDisplayLight(Image scene)
    {
        using var weights = Image.NewFromArray(new[,] { { 0.2126, 0.7152, 0.0722 } });
        using var luminance = scene.Recomb(weights);
        using var relative = luminance.Linear([1 / ToneCurves.HlgPeak], [1e-9]);
        using var gain = relative.Pow(ToneCurves.HlgSystemGamma - 1);
        return scene * gain;
    }

    private static Image Compress(Image light)
    {
        using var red = light.ExtractBand(0);
        using var green = light.ExtractBand(1);
        using var blue = light.ExtractBand(2);
        using var brighter = red.Maxpair(green);
        using var brightest = brighter.Maxpair(blue);
        using var position = brightest.Linear([(Steps - 1) / LightMax], [0.5]);
        using var index = position.Cast(Enums.BandFormat.Ushort);
        using var gain = Map(index, Gains.Value);
        return light * gain;
    }

    private static Image Map(Image image, float[] values)
    {
        using var table = Image.NewFromMemoryCopy<float>(values, values.Length, 1, 1, Enums.BandFormat.Float);
        return image.Maplut(table);
    }

    private static float[] Tabulate(int count, Func<double, double> function) =>
        [.. Enumerable.Range(0, count).Select(index => (float)function(index / (count - 1.0)))];
}
