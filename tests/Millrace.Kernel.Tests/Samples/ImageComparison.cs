namespace Millrace.Kernel.Tests.Samples;

/// <summary>The largest acceptable differences between two images, from 0 to 255.</summary>
/// <param name="Mean">The mean over all pixels and all four channels.</param>
/// <param name="Region">The mean of the worst channel in the worst region of 8 × 8 pixels.</param>
/// <param name="Border">The mean of the worst channel in the worst of the four outermost rows and columns.</param>
internal sealed record Tolerance(double Mean, double Region, double Border)
{
    /// <summary>Requires identical visible pixels.</summary>
    public static Tolerance Exact { get; } = new(0, 0, 0);

    /// <summary>Allows rounding errors.</summary>
    public static Tolerance Rounding { get; } = new(1, 2, 2);

    /// <summary>Allows the differences between two lossy decoders, or between two resampling filters.</summary>
    public static Tolerance Lossy { get; } = new(5, 24, 14);
}

/// <summary>
/// Compares two images. The mean alone hides local errors, such as a missing word or a dark last row, so the worst
/// region and the borders are measured too. Colors are weighted by alpha, so invisible colors are ignored.
/// </summary>
internal static class ImageComparison
{
    private const int RegionSide = 8;
    private const int Channels = 4;

    /// <summary>Describes the first difference that exceeds the tolerance, or returns null if there is none.</summary>
    public static string? FindMismatch(Raster expected, Raster actual, Tolerance tolerance)
    {
        var (width, height) = (expected.Width, expected.Height);
        if ((actual.Width, actual.Height) != (width, height))
            return $"{actual.Width} × {actual.Height} instead of {width} × {height}";
        var differences = Subtract(expected.Rgba, actual.Rgba);
        var mean = differences.Average();
        if (mean > tolerance.Mean)
            return FormattableString.Invariant($"the mean error is {mean:0.0}; the limit is {tolerance.Mean}");
        Area[] borders = [new(0, 0, width, 1), new(0, height - 1, width, 1), new(0, 0, 1, height),
            new(width - 1, 0, 1, height)];
        return Check("region", Regions(width, height), tolerance.Region) ?? Check("border", borders, tolerance.Border);

        string? Check(string kind, IEnumerable<Area> areas, double limit)
        {
            var (area, error) = areas.Select(each => (each, Measure(differences, width, each))).MaxBy(e => e.Item2);
            return error > limit
                ? FormattableString.Invariant($"the error of the {kind} {area} is {error:0.0}; the limit is {limit}")
                : null;
        }
    }

    /// <summary>Asserts that the difference between two images is within the tolerance.</summary>
    public static void AssertMatches(Raster expected, Raster actual, Tolerance tolerance)
    {
        if (FindMismatch(expected, actual, tolerance) is { } mismatch) Assert.Fail(mismatch);
    }

    private static float[] Subtract(byte[] expected, byte[] actual)
    {
        var differences = new float[expected.Length];
        for (var at = 0; at < expected.Length; at += Channels)
        {
            var (expectedAlpha, actualAlpha) = (expected[at + 3], actual[at + 3]);
            for (var i = at; i < at + 3; i++)
                differences[i] = Math.Abs((expected[i] * expectedAlpha) - (actual[i] * actualAlpha)) / 255f;
            differences[at + 3] = Math.Abs(expectedAlpha - actualAlpha);
        }
        return differences;
    }

    // The regions overlap by half, so that an error on the boundary of one region is in the middle of another.
    private static IEnumerable<Area> Regions(int width, int height) =>
        from y in Starts(height)
        from x in Starts(width)
        select new Area(x, y, Math.Min(RegionSide, width), Math.Min(RegionSide, height));

    private static IEnumerable<int> Starts(int length)
    {
        var last = Math.Max(0, length - RegionSide);
        for (var start = 0; start < last; start += RegionSide / 2) yield return start;
        yield return last;
    }

    private static double Measure(float[] differences, int imageWidth, Area area)
    {
        var sums = new double[Channels];
        for (var y = area.Y; y < area.Y + area.Height; y++)
        {
            var start = ((y * imageWidth) + area.X) * Channels;
            for (var i = 0; i < area.Width * Channels; i++) sums[i % Channels] += differences[start + i];
        }
        return sums.Max() / (area.Width * area.Height);
    }

    private readonly record struct Area(int X, int Y, int Width, int Height)
    {
        public override string ToString() => FormattableString.Invariant($"of {Width} × {Height} at ({X}, {Y})");
    }
}
