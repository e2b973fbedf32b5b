namespace Millrace.Imaging.Transforms;

/// <summary>What is done to colours, in the order of the members.</summary>
public sealed record Tones
{
    /// <summary>Changes nothing.</summary>
    public static Tones None { get; } = new();

    /// <summary>Added to each channel, -255 to 255. Default 0.</summary>
    public int Brightness { get; init; }

    /// <summary>Multiplies the distance from middle grey, 0 to 10, four decimals. Default 1.</summary>
    public decimal Contrast { get; init; } = 1;

    /// <summary>Multiplies the distance from grey of the same brightness, 0 to 10, four decimals. Default 1.</summary>
    public decimal Saturation { get; init; } = 1;

    /// <summary>Shades of one colour; null: none.</summary>
    public Monochrome? Monochrome { get; init; }

    /// <summary>Shades from one colour to another; null: none.</summary>
    public Duotone? Duotone { get; init; }

    /// <summary>A colour over all; null: none.</summary>
    public Colorize? Colorize { get; init; }

    /// <summary>A colour that fades in; null: none.</summary>
    public Gradient? Gradient { get; init; }
}

/// <summary>Shades from black through a colour to white.</summary>
/// <param name="Intensity">Above 0 to 1, four decimals: how much is left of the colours that were there.</param>
/// <param name="Color">Opaque.</param>
public readonly record struct Monochrome(decimal Intensity, Color Color);

/// <summary>Shades from one colour to another.</summary>
/// <param name="Intensity">As for monochrome.</param>
/// <param name="Dark">What black becomes. Opaque.</param>
/// <param name="Light">What white becomes. Opaque.</param>
public readonly record struct Duotone(decimal Intensity, Color Dark, Color Light);

/// <summary>A colour laid over an image.</summary>
/// <param name="Opacity">Above 0 to 1, four decimals.</param>
/// <param name="Color">Opaque.</param>
/// <param name="KeepsAlpha">Whether transparent pixels stay as transparent as they were.</param>
public readonly record struct Colorize(decimal Opacity, Color Color, bool KeepsAlpha = false);

/// <summary>A colour that fades in from one edge to the other.</summary>
/// <param name="Opacity">Where it is strongest: above 0 to 1, four decimals.</param>
/// <param name="Color">Opaque.</param>
/// <param name="Fade">The way there.</param>
public readonly record struct Gradient(decimal Opacity, Color Color, Fade Fade);
