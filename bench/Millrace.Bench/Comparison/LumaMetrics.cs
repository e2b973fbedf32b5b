namespace Millrace.Bench.Comparison;

/// <summary>Measures that have nothing in common with SSIMULACRA 2, for which the encoders are tuned.</summary>
internal static class LumaMetrics
{
    private const int Block = 8;

    /// <summary>Returns the peak signal-to-noise ratio in decibels.</summary>
    public static double GetPsnr(LinearImage reference, LinearImage image) =>
        -10 * Math.Log10(reference.Luma.Zip(image.Luma, (a, b) => (a - b) * (a - b)).Average() + 1e-10);

    /// <summary>
    /// Returns the mean step across every eighth boundary between pixels, divided by that across odd boundaries. An
    /// image without blocks has the value 1.
    /// </summary>
    public static double GetBlockiness(LinearImage image)
    {
        var (luma, steps) = (image.Luma, new double[Block]);
        for (var y = Block; y < image.Height / Block * Block; y++)
        {
            for (int x = Block, at = (y * image.Width) + x; x < image.Width / Block * Block; x++, at++)
            {
                steps[x % Block] += Math.Abs(luma[at] - luma[at - 1]);
                steps[y % Block] += Math.Abs(luma[at] - luma[at - image.Width]);
            }
        }
        return steps[0] / steps.Where((_, i) => i % 2 == 1).Average();
    }
}
