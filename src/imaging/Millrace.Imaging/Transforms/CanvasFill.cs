namespace Millrace.Imaging.Transforms;

public enum FillKind
{
    Color,

    /// <summary>The average color of the image.</summary>
    Auto,

    /// <summary>A blurred copy of the image, stretched over the canvas.</summary>
    Blur,
}

/// <summary>What fills the extended canvas and the padding.</summary>
/// <param name="Color">The color for <see cref="FillKind.Color"/>.</param>
/// <param name="IsBehind">Whether the fill also shows through transparent pixels of the image.</param>
public sealed record CanvasFill(FillKind Kind, Color Color = default, bool IsBehind = false)
{
    private const string Behind = ",behind";

    internal static ParameterValue<CanvasFill> Value { get; } = new(
        "blur, auto, transparent or a hex color (rgb, rgba, rrggbb or rrggbbaa), optionally followed by ',behind'",
        Read);

    public override string ToString() => Kind switch
    {
        FillKind.Auto => "auto",
        FillKind.Blur => "blur",
        _ => TransformSerializer.Color(Color),
    } + (IsBehind ? Behind : "");

    private static bool Read(string text, out CanvasFill value)
    {
        var isBehind = text.EndsWith(Behind, StringComparison.Ordinal);
        if (isBehind) text = text[..^Behind.Length];
        var isColor = TransformValues.Background.Read(text, out var color);
        var kind = text switch { "auto" => FillKind.Auto, "blur" => FillKind.Blur, _ => FillKind.Color };
        value = new(kind, color is { Alpha: > 0 } visible ? visible : default, isBehind);
        return isColor || kind != FillKind.Color;
    }
}
