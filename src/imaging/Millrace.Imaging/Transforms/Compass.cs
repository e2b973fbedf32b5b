namespace Millrace.Imaging.Transforms;

/// <summary>Maps the eight compass points and the center to their names.</summary>
internal static class Compass
{
    private static readonly (string Name, Gravity Point)[] Points =
    [
        ("center", Gravity.Center),
        ("north", CreatePoint(5_000, 0)),
        ("north-east", CreatePoint(10_000, 0)),
        ("east", CreatePoint(10_000, 5_000)),
        ("south-east", CreatePoint(10_000, 10_000)),
        ("south", CreatePoint(5_000, 10_000)),
        ("south-west", CreatePoint(0, 10_000)),
        ("west", CreatePoint(0, 5_000)),
        ("north-west", CreatePoint(0, 0)),
    ];

    public static IReadOnlyList<string> Names { get; } = [.. Points.Select(p => p.Name)];

    /// <summary>Returns the gravity for a compass name, or null if the name is unknown.</summary>
    public static Gravity? Find(string name)
    {
        foreach (var point in Points)
        {
            if (point.Name == name) return point.Point;
        }
        return null;
    }

    /// <summary>
    /// Returns the compass name of a gravity, ignoring offsets, or null if the gravity is not a compass point.
    /// </summary>
    public static string? Name(Gravity gravity)
    {
        gravity = gravity with { OffsetX = default, OffsetY = default };
        foreach (var point in Points)
        {
            if (point.Point == gravity) return point.Name;
        }
        return null;
    }

    private static Gravity CreatePoint(int x, int y) => new(GravityKind.Point, x, y);
}
