using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Creates linear gradient masks.</summary>
internal static class Gradients
{
    /// <summary>
    /// Returns a one-band image that is 0 at the start of the fade and 1 at its end. Values outside that range are not
    /// clamped.
    /// </summary>
    public static Image Create(int width, int height, Fade fade)
    {
        var (sin, cos) = Math.SinCos(fade.Angle * Math.PI / 180);
        // An angle of 0 points down and increases clockwise, toward the left. The gradient spans opposite corners.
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
