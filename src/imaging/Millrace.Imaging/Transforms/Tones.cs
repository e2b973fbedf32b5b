namespace Millrace.Imaging.Transforms;

/// <summary>Color adjustments, applied in the order in which the properties are declared.</summary>
public sealed record Tones
{
    /// <summary>The settings that leave colors unchanged.</summary>
    public static Tones None { get; } = new();

    /// <summary>The value added to each channel, from -255 to 255. Default: 0.</summary>
    public int Brightness { get; init; }

    /// <summary>
    /// The multiplier for each channel's distance from mid-gray, from 0 to 10 with up to four decimal places. Default:
    /// 1.
    /// </summary>
    public decimal Contrast { get; init; } = 1;

    /// <summary>
    /// The multiplier for a color's distance from the gray of equal brightness, from 0 to 10 with up to four decimal
    /// places. Default: 1.
    /// </summary>
    public decimal Saturation { get; init; } = 1;

    /// <summary>The rotation of the hue, from -180 to 180 degrees. Default: 0.</summary>
    public int Hue { get; init; }

    /// <summary>The values added to the individual channels.</summary>
    public ChannelOffsets Offsets { get; init; }

    /// <summary>Whether the colors are inverted. Default: false.</summary>
    public bool Invert { get; init; }

    /// <summary>The monochrome effect, or null if disabled.</summary>
    public Monochrome? Monochrome { get; init; }

    /// <summary>The duotone effect, or null if disabled.</summary>
    public Duotone? Duotone { get; init; }

    /// <summary>The color overlay, or null if disabled.</summary>
    public Colorize? Colorize { get; init; }

    /// <summary>The gradient overlay, or null if disabled.</summary>
    public Gradient? Gradient { get; init; }
}

/// <summary>A value from -255 to 255 for each color channel.</summary>
public readonly record struct ChannelOffsets(int Red, int Green, int Blue);

/// <summary>Maps brightness to a scale from black through an opaque color to white.</summary>
/// <param name="Intensity">The strength of the effect, from 0.0001 to 1.</param>
public readonly record struct Monochrome(decimal Intensity, Color Color);

/// <summary>Maps brightness to a scale between two opaque colors.</summary>
/// <param name="Intensity">The strength of the effect, from 0.0001 to 1.</param>
/// <param name="Dark">The color that replaces black.</param>
/// <param name="Light">The color that replaces white.</param>
public readonly record struct Duotone(decimal Intensity, Color Dark, Color Light);

/// <summary>A solid color overlay.</summary>
/// <param name="Opacity">The opacity of the overlay, from 0.0001 to 1.</param>
/// <param name="Color">The overlay color, which must be opaque.</param>
/// <param name="KeepsAlpha">Whether the original transparency is preserved.</param>
public readonly record struct Colorize(decimal Opacity, Color Color, bool KeepsAlpha = false);

/// <summary>A color overlay that fades in across the image.</summary>
/// <param name="Opacity">The maximum opacity of the overlay, from 0.0001 to 1.</param>
/// <param name="Color">The overlay color, which must be opaque.</param>
/// <param name="Fade">The direction and range of the gradient.</param>
public readonly record struct Gradient(decimal Opacity, Color Color, Fade Fade);
