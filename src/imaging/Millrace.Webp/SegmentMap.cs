using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>
/// Assigns each macroblock to a segment by its amount of detail. Detail masks errors, so detailed areas get coarser
/// quantizers than smooth ones.
/// </summary>
internal sealed class SegmentMap
{
    private const int Bins = 64;
    private const int BinsPerOctave = 4;
    private const int Rounds = 8;

    // The step is proportional to this power of the variance. The floor keeps flat areas from getting tiny steps.
    private const double Exponent = 0.13;
    private const double VarianceFloor = 8;

    /// <param name="step">The luma AC step for an average amount of detail.</param>
    public SegmentMap(SamplePlane luma, int columns, int rows, double step)
    {
        Indices = new byte[columns * rows];
        Span<int> histogram = stackalloc int[Bins];
        Span<Vector128<byte>> blocks = stackalloc Vector128<byte>[16];
        for (var at = 0; at < Indices.Length; at++)
        {
            luma.ReadLuma(at % columns, at / columns, blocks);
            histogram[Indices[at] = MeasureDetail(blocks)]++;
        }
        var centers = Cluster(histogram, Indices.Length, out var mean);
        Segments = [.. centers.Select(center =>
            Segment.ForStep(step * Math.Pow(2, (center - mean) / BinsPerOctave * Exponent)))];
        var nearest = Enumerable.Range(0, Bins).Select(bin => (byte)FindNearest(centers, bin)).ToArray();
        foreach (ref var index in Indices.AsSpan()) index = nearest[index];
    }

    public Segment[] Segments { get; }

    /// <summary>The segment of each macroblock, in row-major order.</summary>
    public byte[] Indices { get; }

    // Returns the mean logarithm of the variances of the four 8 × 8 quarters, as a histogram bin.
    private static byte MeasureDetail(ReadOnlySpan<Vector128<byte>> blocks)
    {
        var product = 1.0;
        foreach (var first in (ReadOnlySpan<int>)[0, 2, 8, 10])
        {
            var (sum, squares) = (0, Vector128<int>.Zero);
            foreach (var offset in (ReadOnlySpan<int>)[0, 1, 4, 5])
            {
                sum += Blocks.Sum(blocks[first + offset]);
                squares += Blocks.SquaredErrors(blocks[first + offset], default);
            }
            product *= ((Vector128.Sum(squares) - (sum * sum / 64)) / 64.0) + VarianceFloor;
        }
        return (byte)Math.Clamp(Math.ILogB(product), 0, Bins - 1);
    }

    // One-dimensional k-means, starting from evenly spaced quantiles.
    private static double[] Cluster(ReadOnlySpan<int> histogram, int total, out double mean)
    {
        var centers = new double[Segment.Count];
        var (seen, sum) = (0, 0.0);
        for (var bin = 0; bin < Bins; bin++)
        {
            for (var i = 0; i < centers.Length; i++)
            {
                if (2 * centers.Length * seen <= ((2 * i) + 1) * total) centers[i] = bin;
            }
            (seen, sum) = (seen + histogram[bin], sum + (bin * histogram[bin]));
        }
        mean = sum / total;
        for (var round = 0; round < Rounds; round++) MoveCenters(histogram, centers);
        return centers;
    }

    private static void MoveCenters(ReadOnlySpan<int> histogram, double[] centers)
    {
        Span<int> counts = stackalloc int[Segment.Count];
        Span<int> sums = stackalloc int[Segment.Count];
        for (var bin = 0; bin < Bins; bin++)
        {
            var nearest = FindNearest(centers, bin);
            counts[nearest] += histogram[bin];
            sums[nearest] += bin * histogram[bin];
        }
        for (var i = 0; i < centers.Length; i++)
        {
            if (counts[i] > 0) centers[i] = (double)sums[i] / counts[i];
        }
    }

    private static int FindNearest(double[] centers, int bin)
    {
        var nearest = 0;
        for (var i = 1; i < centers.Length; i++)
        {
            if (Math.Abs(centers[i] - bin) < Math.Abs(centers[nearest] - bin)) nearest = i;
        }
        return nearest;
    }
}
