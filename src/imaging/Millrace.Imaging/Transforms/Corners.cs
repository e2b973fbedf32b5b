namespace Millrace.Imaging.Transforms;

/// <summary>
/// Rounded corners. A radius is in device pixels or a percentage of its side, and at most half of it.
/// </summary>
/// <param name="Color">The color outside the corners, or null to use the background.</param>
public sealed record Corners(Extent X, Extent Y, Color? Color = null)
{
    internal static ParameterValue<Corners> Value { get; } = new(
        "RADIUS, X,Y or X,Y,COLOR, where a radius is a number of pixels (1 to 65535) or a percentage of the side "
        + "(0.01% to 50%), and COLOR is a hex color",
        Read);

    public override string ToString() => TransformSerializer.Length(X)
        + (X == Y && Color is null ? "" : "," + TransformSerializer.Length(Y))
        + (Color is null ? "" : "," + TransformSerializer.Color(Color));

    private static bool Read(string text, out Corners value)
    {
        var parts = text.Split(',', 3);
        Color? color = null;
        var hasX = TransformValues.TryExtent(parts[0], 1, Geometry.FullScale / 2, out var x);
        var hasY =
            TransformValues.TryExtent(parts[Math.Min(1, parts.Length - 1)], 1, Geometry.FullScale / 2, out var y);
        var hasColor = parts.Length < 3 || TransformValues.Background.Read(parts[2], out color);
        value = new(x, y, parts.Length == 3 ? color ?? default(Color) : null);
        return hasX && hasY && hasColor;
    }
}
