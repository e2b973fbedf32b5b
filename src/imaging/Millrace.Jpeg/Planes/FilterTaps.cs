using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// The filter weights for one axis, which map DCT coefficients directly to output samples. The inverse DCT and the
/// Lanczos 3 filter are both linear, so they are combined into one pass. Edge samples are replicated.
/// </summary>
internal sealed class FilterTaps
{
    private const int Lobes = 3;
    private const int SideMax = 8;

    // The number of table entries per sample. Linear interpolation between entries is accurate to one millionth.
    private const int TableSteps = 1024;

    private static readonly float[] Table = [.. Enumerable.Range(0, (2 * Lobes * TableSteps) + 2)
        .Select(i => (float)Lanczos(Math.Abs(((double)i / TableSteps) - Lobes)))];

    // The DCT basis values, indexed by block size minus one and then by sample. Each vector element is one frequency.
    private static readonly Vector256<float>[][] Cosines = [.. Enumerable.Range(1, SideMax).Select(ComputeCosines)];

    private readonly (int First, int Count)[] _ranges;
    private readonly float[] _weights;
    private readonly int _stride;

    /// <param name="source">The samples of the decoded source that may be used, at least one.</param>
    /// <param name="side">The number of samples and coefficients per block on this axis, 1 to 8.</param>
    /// <param name="origin">The start of the first output sample, in source samples.</param>
    /// <param name="step">The number of source samples per output sample. A negative value reverses the axis.</param>
    /// <param name="extent">The number of output samples. A fraction is the part of the last one in the image.</param>
    public FilterTaps(Range source, int side, double origin, double step, double extent)
    {
        var length = (int)Math.Ceiling(extent);
        var (scale, first, last) = (Math.Max(1, Math.Abs(step)), source.Start.Value, source.End.Value - 1);
        // Without scaling and shifting, every weight except the central one is 0.
        var reach = Math.Abs(step) == 1 && double.IsInteger(origin) ? 0 : Lobes * scale;
        var lastCenter = reach == 0 ? 0.5 : (extent - (length - 1)) / 2;
        var window = new float[(int)Math.Ceiling(2 * Lobes * scale) + 1];
        IsReversed = step < 0;
        _stride = Math.Min(last - first + 1, window.Length) + (2 * (side - 1));
        (_ranges, _weights) = (new (int, int)[length], new float[(length * _stride) + SideMax]);
        for (var i = 0; i < length; i++)
        {
            var index = IsReversed ? length - 1 - i : i;
            var center = origin + ((index + (index == length - 1 ? lastCenter : 0.5)) * step) - 0.5;
            var (start, end) = ((int)Math.Ceiling(center - reach), (int)Math.Floor(center + reach));
            var samples = window.AsSpan(0, end - start + 1);
            var sum = ComputeWeights(Table, samples, (float)((start - center) / scale), (float)(1 / scale));
            samples = FoldEdges(samples, first - start, end - last);
            Transform(i, samples, Math.Clamp(start, first, last), 1 / sum, Cosines[side - 1]);
        }
        IsCopy = reach == 0 && side == 1 && End(length - 1) - First(0) == length;
    }

    /// <summary>Creates a filter that does not scale, from an odd number of weights.</summary>
    public FilterTaps(int length, float[] curve)
    {
        var (reach, factor, window) = (curve.Length / 2, 1 / curve.Sum(), new float[curve.Length]);
        _stride = curve.Length;
        (_ranges, _weights) = (new (int, int)[length], new float[(length * _stride) + SideMax]);
        for (var i = 0; i < length; i++)
        {
            curve.CopyTo(window, 0);
            var samples = FoldEdges(window, reach - i, i + reach - (length - 1));
            Transform(i, samples, Math.Max(0, i - reach), factor, Cosines[0]);
        }
    }

    /// <summary>The number of output samples.</summary>
    public int Length => _ranges.Length;

    /// <summary>
    /// Whether the output is mirrored on this axis, so that index 0 refers to the last output sample.
    /// </summary>
    public bool IsReversed { get; }

    /// <summary>Whether the output consists of consecutive samples of the source, unchanged.</summary>
    public bool IsCopy { get; }

    /// <summary>
    /// Returns the index of the first coefficient that an output sample uses, counted across all blocks.
    /// </summary>
    public int First(int index) => _ranges[index].First;

    /// <summary>Returns the exclusive end index of the coefficients that an output sample uses.</summary>
    public int End(int index) => _ranges[index].First + _ranges[index].Count;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<float> Weights(int index) => _weights.AsSpan(index * _stride, _ranges[index].Count);

    private static float ComputeWeights(float[] table, Span<float> weights, float first, float step)
    {
        var (sum, i) = (0f, 0f);
        foreach (ref var weight in weights)
        {
            var at = (first + Lobes + (i++ * step)) * TableSteps;
            var index = float.ConvertToIntegerNative<int>(at);
            weight = table[index] + ((table[index + 1] - table[index]) * (at - index));
            sum += weight;
        }
        return sum;
    }

    // Adds the weights of samples outside the source to the nearest edge sample.
    private static Span<float> FoldEdges(Span<float> weights, int before, int behind)
    {
        for (; before > 0 && weights.Length > 1; before--, weights = weights[1..]) weights[1] += weights[0];
        for (; behind > 0 && weights.Length > 1; behind--, weights = weights[..^1]) weights[^2] += weights[^1];
        return weights;
    }

    // A whole vector is written for each block. The next block overwrites the unused vector elements.
    private void Transform(int index, ReadOnlySpan<float> samples, int start, float factor, Vector256<float>[] cosines)
    {
        var target = _weights.AsSpan(index * _stride);
        var (skipped, count) = (start % cosines.Length, 0);
        for (int taken = 0, sample = skipped; taken < samples.Length; count += cosines.Length, sample = 0)
        {
            var sum = Vector256<float>.Zero;
            for (; sample < cosines.Length && taken < samples.Length; sample++)
                sum += cosines[sample] * samples[taken++];
            (sum * factor).CopyTo(target[count..]);
        }
        _ranges[index] = (start - skipped, count);
    }

    private static Vector256<float>[] ComputeCosines(int side) =>
    [
        .. Enumerable.Range(0, side).Select(sample => Vector256.Create(Enumerable.Range(0, SideMax)
            .Select(wave => wave == 0 ? 1 : (float)(Math.Sqrt(2) * Math.Cos((sample + 0.5) * wave * Math.PI / side)))
            .ToArray())),
    ];

    private static double Lanczos(double x)
    {
        if (x == 0) return 1;
        if (x >= Lobes) return 0;
        var angle = Math.PI * x;
        return Lobes * Math.Sin(angle) * Math.Sin(angle / Lobes) / (angle * angle);
    }
}
