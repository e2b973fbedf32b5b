using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// Sharpens a luma plane with the mask and the response curve that libvips applies to CIELAB lightness. Differences
/// from the blurred image are ignored up to a threshold, and amplified above it.
/// </summary>
public static class LumaSharpener
{
    // The approximate number of luma levels per unit of lightness.
    private const float Unit = 2.5f;
    private const float Threshold = 2 * Unit;
    private const float BrighteningMax = 10 * Unit;
    private const float DarkeningMax = 20 * Unit;
    private const float Gain = 3;

    // The mask has integer weights up to this value, and ends before they fall below a tenth of it.
    private const int CenterWeight = 20;

    private const int Step = FloatSquare.Side;

    /// <summary>Changes the plane in place.</summary>
    /// <param name="sigma">The deviation of the Gaussian mask in pixels.</param>
    public static void Apply(Plane luma, double sigma)
    {
        var weights = CreateMask(sigma);
        var (radius, runs) = (weights.Length / 2, luma.Stride / FloatRun.Length);
        using var ring = new RunBuffer(weights.Length * runs);
        var line = new float[luma.Stride + (2 * radius)];
        luma.RepeatEdges();
        for (var y = -radius; y < luma.Height + radius; y++)
        {
            var slot = (y + radius) % weights.Length;
            var row = MemoryMarshal.Cast<FloatRun, Vector256<float>>(ring.Runs.Slice(slot * runs, runs));
            BlurRow(luma.RowAt(Math.Clamp(y, 0, luma.Height - 1)), weights, line, row);
            if (y >= radius) SharpenRow(luma.RowAt(y - radius)[..luma.Stride], ring.Runs, (slot + 1) * runs, weights);
        }
    }

    private static float[] CreateMask(double sigma)
    {
        var radius = (int)(sigma * Math.Sqrt(2 * Math.Log(10)));
        var mask = Enumerable.Range(-radius, (2 * radius) + 1)
            .Select(x => (float)Math.Round(CenterWeight * Math.Exp(-x * x / (2 * sigma * sigma)))).ToArray();
        var sum = mask.Sum();
        return Array.ConvertAll(mask, weight => weight / sum);
    }

    private static void BlurRow(
        ReadOnlySpan<byte> samples, float[] weights, Span<float> line, Span<Vector256<float>> target)
    {
        var radius = weights.Length / 2;
        var inside = MemoryMarshal.Cast<float, Vector256<float>>(line[radius..]);
        for (var x = 0; x < target.Length; x++) inside[x] = Packing.ToFloats(samples.Slice(x * Step, Step));
        line[..radius].Fill(line[radius]);
        line[^radius..].Fill(line[^(radius + 1)]);
        target.Clear();
        for (var tap = 0; tap < weights.Length; tap++)
        {
            var weight = Vector256.Create(weights[tap]);
            var source = MemoryMarshal.Cast<float, Vector256<float>>(line[tap..])[..target.Length];
            for (var x = 0; x < target.Length; x++) target[x] += source[x] * weight;
        }
    }

    private static void SharpenRow(Span<byte> samples, ReadOnlySpan<FloatRun> ring, int first, float[] weights)
    {
        var runs = samples.Length / FloatRun.Length;
        FloatRun run = default;
        for (var x = 0; x < runs; x++)
        {
            var part = samples.Slice(x * FloatRun.Length, FloatRun.Length);
            FloatRun.Sum(ring, first + x, runs, weights, ref run);
            for (var i = 0; i < FloatRun.Vectors; i++)
            {
                var sharp = Packing.ToFloats(part.Slice(i * Step, Step));
                var difference = sharp - run[i];
                var excess = difference - Clamp(difference, -Threshold, Threshold);
                run[i] = sharp + Clamp(excess * Gain, -DarkeningMax, BrighteningMax) - Vector256.Create(128f);
            }
            run.WriteSamples(part);
        }
    }

    private static Vector256<float> Clamp(Vector256<float> values, float min, float max) =>
        Vector256.ClampNative(values, Vector256.Create(min), Vector256.Create(max));
}
