using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>The way on which something comes in gradually.</summary>
internal static class Fading
{
    /// <summary>
    /// One band of numbers: 0 where it begins, 1 where it is whole, and as far beyond both as an image reaches.
    /// </summary>
    public static Image Along(int width, int height, Fade fade)
    {
        var (sin, cos) = Math.SinCos(fade.Angle * Math.PI / 180);
        // Clockwise from down is to the left first. The way leads from corner to corner.
        var (x, y) = (-sin * (width - 1), cos * (height - 1));
        var length = Math.Max(1, Math.Abs(x) + Math.Abs(y));
        var start = 0.5 - ((x + y) / 2 / length);
        var (from, range) = ((double)fade.Start, (double)(fade.Stop - fade.Start));
        using var places = Image.Xyz(width, height);
        using var factors = Image.NewFromArray(new[,] { { -sin / length / range, cos / length / range } });
        using var way = places.Recomb(factors);
        return way.Linear([1], [(start - from) / range]);
    }
}
