namespace Millrace.Imaging.Transforms;

/// <summary>The rule that rounds a centered position to whole pixels.</summary>
public enum Centering
{
    /// <summary>Both margins are equal, or the right or bottom margin has one more pixel.</summary>
    Exact,

    /// <summary>
    /// The left or top margin is (outer − inner + 1) / 2, rounded half to even, as are a focus point and scaled
    /// padding. Image URLs use this rule to select the same pixels as imgproxy.
    /// </summary>
    Imgproxy,
}

/// <summary>Calculates positions for <see cref="Centering.Imgproxy"/>.</summary>
internal static class ImgproxyCentering
{
    /// <summary>Returns the start of a centered inner length. The result is negative if it is the longer one.</summary>
    public static long Center(int outer, int inner) => (long)Math.Round(((double)outer - inner + 1) / 2);

    /// <summary>Returns the start of an inner length around a point in ten-thousandths of the outer length.</summary>
    public static long Focus(int point, int outer, int inner) =>
        (long)Math.Round((double)outer * point / Geometry.FullScale) - (inner / 2);
}
