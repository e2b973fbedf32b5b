namespace Millrace.Bench.Comparison;

/// <summary>Measures that have nothing in common with SSIMULACRA 2, for which the encoders are tuned.</summary>
internal static class LumaMetrics
{
    private const int Block = 8;

    /// <summary>Returns the peak signal-to-noise ratio in decibels.</summary>
    public static double GetPsnr(LinearImage reference, LinearImage image) =>
        -10 * Math.Log10(ToLuma(reference).Zip(ToLuma(image), (a, b) => (a - b) * (a - b)).Average() + 1e-10);

    /// <summary>
    /// Returns the mean step across every eighth boundary between pixels, divided by that across odd boundaries. An
    /// image without blocks has the value 1.
    /// </summary>
    public static double GetBlockiness(LinearImage image)
    {
        var (luma, steps) = (ToLuma(image), new double[Block]);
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

    private static float[] ToLuma(LinearImage image)
    {
        var luma = new float[image.Width * image.Height];
        for (var i = 0; i < luma.Length; i++)
            luma[i] = (0.299f * Get(3 * i)) + (0.587f * Get((3 * i) + 1)) + (0.114f * Get((3 * i) + 2));
        return luma;

        float Get(int at) => MathF.Pow(image.Samples[at], 1 / 2.2f);
    }
}
