using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>Maps the short gravity names used in image URLs to <see cref="Gravity"/> values.</summary>
internal static class GravityNames
{
    /// <summary>Returns the gravity for a name, or null if the name is unknown.</summary>
    public static Gravity? Find(ReadOnlySpan<char> name) => name switch
    {
        "ce" => Gravity.Center,
        "sm" => Gravity.Smart,
        "no" => Edge(5_000, 0),
        "so" => Edge(5_000, 10_000),
        "ea" => Edge(10_000, 5_000),
        "we" => Edge(0, 5_000),
        _ => Corner(name),
    };

    private static Gravity? Corner(ReadOnlySpan<char> name) => name switch
    {
        "noea" => Edge(10_000, 0),
        "nowe" => Edge(0, 0),
        "soea" => Edge(10_000, 10_000),
        "sowe" => Edge(0, 10_000),
        _ => null,
    };

    private static Gravity Edge(int x, int y) => new(GravityKind.Point, x, y);
}
