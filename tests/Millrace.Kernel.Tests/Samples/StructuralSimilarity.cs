namespace Millrace.Kernel.Tests.Samples;

/// <summary>Measures the perceptual similarity of two images.</summary>
internal static class StructuralSimilarity
{
    private const double Sigma = 1.5;
    private const int Radius = 5;
    private const double LuminanceFloor = 6.5025;
    private const double ContrastFloor = 58.5225;

    private static readonly double[] Window = Gaussian();

    /// <summary>
    /// Returns the mean structural similarity (SSIM, Wang et al. 2004) of the red, green and blue channels. Identical
    /// images score 1.
    /// </summary>
    public static double Ssim(Raster one, Raster other) =>
        Enumerable.Range(0, 3).Average(channel => Ssim(Channel(one, channel), Channel(other, channel), one.Width));

    private static double Ssim(double[] a, double[] b, int width)
    {
        var (meanA, meanB) = (Blur(a, width), Blur(b, width));
        var squaresA = Blur([.. a.Select(x => x * x)], width);
        var squaresB = Blur([.. b.Select(x => x * x)], width);
        var products = Blur([.. a.Zip(b, (x, y) => x * y)], width);
        return Enumerable.Range(0, a.Length).Average(i =>
        {
            var (x, y) = (meanA[i], meanB[i]);
            var variances = squaresA[i] - (x * x) + squaresB[i] - (y * y);
            return ((2 * x * y) + LuminanceFloor) * ((2 * (products[i] - (x * y))) + ContrastFloor)
                / (((x * x) + (y * y) + LuminanceFloor) * (variances + ContrastFloor));
        });
    }

    private static double[] Channel(Raster raster, int channel) =>
        [.. Enumerable.Range(0, raster.Width * raster.Height).Select(i => (double)raster.Rgba[(i * 4) + channel])];

    private static double[] Blur(double[] values, int width) =>
        Blur(Blur(values, width, values.Length / width, 1, width), values.Length / width, width, width, 1);

    // Blurs along one axis. The step is the distance between adjacent values of a line, and lineStep is the distance
    // between lines.
    private static double[] Blur(double[] values, int length, int lines, int step, int lineStep)
    {
        var result = new double[values.Length];
        for (var line = 0; line < lines; line++)
        {
            for (var i = 0; i < length; i++)
            {
                var sum = 0.0;
                for (var tap = -Radius; tap <= Radius; tap++)
                {
                    var at = Math.Clamp(i + tap, 0, length - 1);
                    sum += values[(line * lineStep) + (at * step)] * Window[tap + Radius];
                }
                result[(line * lineStep) + (i * step)] = sum;
            }
        }
        return result;
    }

    private static double[] Gaussian()
    {
        var window = Enumerable.Range(-Radius, (2 * Radius) + 1)
            .Select(tap => Math.Exp(-tap * tap / (2 * Sigma * Sigma))).ToArray();
        return [.. window.Select(weight => weight / window.Sum())];
    }
}
