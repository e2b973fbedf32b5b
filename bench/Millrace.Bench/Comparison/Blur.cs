using System.Numerics;

namespace Millrace.Bench.Comparison;

/// <summary>The Gaussian blur of SSIMULACRA 2, with a sigma of 1.5 and zeros outside the image.</summary>
internal static class Blur
{
    private static readonly float[] Taps = [0.264621105f, 0.212928592f, 0.109335373f, 0.036011115f, 0.009414368f];

    public static float[] Apply(float[] samples, int width)
    {
        var (reach, height) = (Taps.Length - 1, samples.Length / width);
        var (blurred, row) = (new float[samples.Length], new float[width + (2 * reach)]);
        for (var y = 0; y < height; y++)
        {
            Array.Clear(row);
            for (var other = Math.Max(0, y - reach); other <= Math.Min(height - 1, y + reach); other++)
                AddScaled(samples.AsSpan(other * width, width), Taps[Math.Abs(other - y)], row.AsSpan(reach));
            for (var offset = -reach; offset <= reach; offset++)
                AddScaled(row.AsSpan(reach + offset, width), Taps[Math.Abs(offset)], blurred.AsSpan(y * width));
        }
        return blurred;
    }

    private static void AddScaled(ReadOnlySpan<float> source, float factor, Span<float> target)
    {
        var x = 0;
        for (; x + Vector<float>.Count <= source.Length; x += Vector<float>.Count)
            (new Vector<float>(target[x..]) + (new Vector<float>(source[x..]) * factor)).CopyTo(target[x..]);
        for (; x < source.Length; x++) target[x] += source[x] * factor;
    }
}
