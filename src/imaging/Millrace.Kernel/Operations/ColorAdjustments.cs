using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Applies the color adjustments in <see cref="Tones"/>. The image must support random access.</summary>
internal static class ColorAdjustments
{
    private const double Middle = 128;
    private const double Full = byte.MaxValue;

    // The luma coefficients of red, green and blue (ITU-R BT.709).
    private static readonly double[] Weights = [0.2126, 0.7152, 0.0722];

    public static void Apply(WorkingImage picture, Tones tones)
    {
        if (tones is not { Brightness: 0, Contrast: 1 })
            picture.ApplyToFrames(image => ApplyToColorBands(image, colors => Adjust(colors, tones)));
        if (tones.Saturation != 1 && picture.Image.Bands >= 3)
        {
            picture.ApplyToFrames(
                image => ApplyToColorBands(image, colors => Saturate(colors, (double)tones.Saturation)));
        }
        if (!NeedsRgb(tones)) return;
        picture.Apply(Colors.ToRgb);
        ShiftColors(picture, tones);
        if (tones.Monochrome is { } monochrome)
            picture.ApplyToFrames(image => ApplyToColorBands(image, colors => Tint(colors, monochrome)));
        if (tones.Duotone is { } duotone)
            picture.ApplyToFrames(image => ApplyToColorBands(image, colors => Tint(colors, duotone)));
        if (tones.Colorize is { } colorize) picture.ApplyToFrames(image => ApplyOverlay(image, colorize));
        if (tones.Gradient is { } gradient) picture.ApplyToFrames(image => ApplyOverlay(image, gradient));
    }

    /// <summary>Returns whether the adjustments convert a gray image to RGB.</summary>
    public static bool NeedsRgb(Tones tones) =>
        tones with { Brightness = 0, Contrast = 1, Saturation = 1 } != Tones.None;

    private static void ShiftColors(WorkingImage picture, Tones tones)
    {
        if (tones.Hue != 0) picture.Apply(image => ApplyToColorBands(image, colors => RotateHue(colors, tones.Hue)));
        if (tones.Offsets != default || tones.Invert)
            picture.Apply(image => ApplyToColorBands(image, colors => Shift(colors, tones.Offsets, tones.Invert)));
    }

    private static Image ApplyToColorBands(Image image, Func<Image, Image> step)
    {
        if (!image.HasAlpha()) return step(image);
        using var alpha = image.ExtractBand(image.Bands - 1);
        using var colors = image.ExtractBand(0, n: image.Bands - 1);
        using var stepped = step(colors);
        using var joined = stepped.Bandjoin(alpha);
        return joined.Copy(interpretation: image.Interpretation);
    }

    private static Image Adjust(Image colors, Tones tones)
    {
        var contrast = (double)tones.Contrast;
        using var adjusted = colors.Linear([contrast], [Middle - (Middle * contrast) + tones.Brightness]);
        return Colors.ToBytes(adjusted);
    }

    private static Image Saturate(Image colors, double saturation)
    {
        var rows = new double[3, 3];
        for (var at = 0; at < 9; at++)
        {
            var (row, column) = (at / 3, at % 3);
            rows[row, column] = ((1 - saturation) * Weights[column]) + (row == column ? saturation : 0);
        }
        using var matrix = Image.NewFromArray(rows);
        using var saturated = colors.Recomb(matrix);
        return Colors.ToBytes(saturated);
    }

    private static Image RotateHue(Image colors, int degrees)
    {
        using var polar = colors.Colourspace(Enums.Interpretation.Lch);
        using var rotated = polar.Linear([1, 1, 1], [0, 0, degrees]);
        return rotated.Colourspace(Enums.Interpretation.Srgb);
    }

    private static Image Shift(Image colors, ChannelOffsets offsets, bool inverts)
    {
        using var shifted = colors.Linear([1, 1, 1], [offsets.Red, offsets.Green, offsets.Blue], uchar: true);
        return inverts ? shifted.Invert() : shifted.Copy();
    }

    private static Image Tint(Image colors, Duotone tone)
    {
        var (dark, light) = (Colors.ToBandValues(tone.Dark, 3), Colors.ToBandValues(tone.Light, 3));
        using var gray = ToLuma(colors);
        using var shaded = gray.Linear([.. dark.Zip(light, (from, to) => (to - from) / Full)], dark);
        return Mix(colors, shaded, (double)tone.Intensity);
    }

    // Pixels with the same luma as the tint get the tint color. Darker pixels blend toward black, and lighter pixels
    // toward white.
    private static Image Tint(Image colors, Monochrome tone)
    {
        var color = Colors.ToBandValues(tone.Color, 3);
        var brightness = Math.Clamp(color.Zip(Weights, (channel, weight) => channel * weight).Sum(), 1, Full - 1);
        double[] slopes = [.. color.Select(channel => (Full - channel) / (Full - brightness))];
        using var gray = ToLuma(colors);
        using var darker = gray.Linear([.. color.Select(channel => channel / brightness)], [0, 0, 0]);
        using var lighter = gray.Linear(slopes, [.. slopes.Select(slope => Full - (Full * slope))]);
        using var isDark = gray < brightness;
        using var shaded = isDark.Ifthenelse(darker, lighter);
        return Mix(colors, shaded, (double)tone.Intensity);
    }

    private static Image ToLuma(Image colors)
    {
        using var weights = Image.NewFromArray(new[,] { { Weights[0], Weights[1], Weights[2] } });
        return colors.Recomb(weights);
    }

    private static Image Mix(Image colors, Image shaded, double intensity)
    {
        using var kept = colors.Linear([1 - intensity], [0]);
        using var added = shaded.Linear([intensity], [0]);
        using var mixed = kept + added;
        using var bytes = Colors.ToBytes(mixed);
        return bytes.Copy(interpretation: colors.Interpretation);
    }

    private static Image ApplyOverlay(Image image, Colorize tone)
    {
        var opacity = (double)tone.Opacity;
        if (tone.KeepsAlpha || !image.HasAlpha())
        {
            return ApplyToColorBands(image, colors =>
            {
                using var color = colors.NewFromImage(Colors.ToBandValues(tone.Color, 3));
                return Mix(colors, color, opacity);
            });
        }
        using var alpha = image.NewFromImage(Math.Round(opacity * Full));
        return CompositeColor(image, tone.Color, alpha);
    }

    private static Image ApplyOverlay(Image image, Gradient gradient)
    {
        using var way = Gradients.Create(image.Width, image.Height, gradient.Fade);
        using var steep = way.Linear([Full], [0]);
        // Converting to bytes clamps the gradient to its valid range.
        using var bounded = Colors.ToBytes(steep);
        using var faded = bounded.Linear([(double)gradient.Opacity], [0]);
        using var alpha = Colors.ToBytes(faded);
        return CompositeColor(image, gradient.Color, alpha);
    }

    private static Image CompositeColor(Image image, Color color, Image alpha)
    {
        using var plain = image.NewFromImage(Colors.ToBandValues(color, 3));
        using var joined = plain.Bandjoin(alpha);
        using var overlay = joined.Copy(interpretation: image.Interpretation);
        using var composed = image.Composite2(overlay, Enums.BlendMode.Over);
        using var bytes = Colors.ToBytes(composed);
        return image.HasAlpha() ? bytes.Copy() : bytes.ExtractBand(0, n: 3);
    }
}
