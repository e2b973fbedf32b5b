namespace Millrace.Imaging.Transforms;

/// <summary>Where the faces are placed in a crop around them.</summary>
/// <param name="Point">
/// The edges to align the faces with, or the point for their center. If null, the space on opposite sides of the faces
/// has the same ratio as in the source.
/// </param>
public sealed record FacePosition(Gravity? Point)
{
    private const string ProportionalName = "proportional";

    public static FacePosition Proportional { get; } = new(Point: null);

    internal static ParameterValue<FacePosition> Value { get; } =
        new($"{ProportionalName}, {TransformValues.Position.Allowed}", Read);

    public override string ToString() => TransformSerializer.ExplicitGravity(Point) ?? ProportionalName;

    private static bool Read(string text, out FacePosition value)
    {
        var isPoint = TransformValues.Position.Read(text, out var point);
        value = isPoint ? new(point) : Proportional;
        return isPoint || text == ProportionalName;
    }
}
