using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using CsCheck;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Tests.Planes;

public sealed class PlaneScalerTests
{
    private static readonly Gen<Axis> Axes = Gen.Select(
        Gen.Int[1, 150], Gen.Int[1, 70], Gen.Int[1, 2], Gen.Bool,
        (source, length, blocks, isReversed) => new Axis(source, length, blocks, isReversed));

    [Fact]
    public void TakeResult_MatchesScalarArithmetic() => Gen.Select(Axes, Axes, Gen.Int[1, 8], Gen.Bool).Sample(
        (across, down, side, isTransposed) =>
        {
            var random = new Random(across.Source);
            var source = Enumerable.Range(0, down.Padded(side)).Select(_ => Noise(across, side, random)).ToArray();
            var (horizontal, vertical) = (across.Taps(side), down.Taps(side));

            using var scaled = Scale(source, CreateScaling(across, down, side, isTransposed));

            for (var y = 0; y < down.Length; y++)
            {
                var line = source[0].Select((_, x) => Sum(vertical, y, i => source[i][x])).ToArray();
                for (var x = 0; x < across.Length; x++)
                {
                    var expected = (byte)Math.Clamp(Sum(horizontal, x, i => line[i]) + 128.5f, 0, 255);
                    Assert.Equal(expected, isTransposed ? scaled.Row(x)[y] : scaled.Row(y)[x]);
                }
            }
        },
        iter: 300);

    [Fact]
    public void TakeResult_AtTheSameSize_CopiesTheSamples() => Gen.Select(Axes, Axes, Gen.Int[0, 40]).Sample(
        (across, down, left) =>
        {
            var random = new Random(across.Source);
            across = across with { Source = left + across.Length };
            down = down with { Source = down.Length };
            var source = Enumerable.Range(0, down.Padded(8)).Select(_ => Noise(across, 8, random)).ToArray();
            var (origin, step) = across.IsReversed ? (across.Source, -1) : (left, 1);
            var taps = new FilterTaps(left..across.Source, 1, origin, step, across.Length);
            var scaling = CreateScaling(across, down, 8, false) with { Across = taps, Down = down.Taps(1) };

            using var copy = Scale(source, scaling);

            Assert.True(taps.IsCopy);
            for (var y = 0; y < down.Length; y++)
            {
                var row = source[down.IsReversed ? down.Length - 1 - y : y][left..across.Source];
                if (across.IsReversed) Array.Reverse(row);
                Assert.Equal(row.Select(sample => (byte)(sample + 128.5f)), copy.Row(y).ToArray());
            }
        },
        iter: 100);

    [Fact]
    public void Taps_EqualInverseDctFollowedByLanczos() => Gen.Select(Axes, Gen.Int[1, 8]).Sample(
        (axis, side) =>
        {
            var coefficients = Noise(axis, side, new Random(axis.Source));
            var samples = Enumerable.Range(0, axis.Source).Select(i => Enumerable.Range(0, side).Sum(wave =>
                coefficients[i - (i % side) + wave]
                * (wave == 0 ? 1 : Math.Sqrt(2) * Math.Cos(((i % side) + 0.5) * wave * Math.PI / side)))).ToArray();
            if (axis.IsReversed) Array.Reverse(samples);

            var taps = axis.Taps(side);

            for (var x = 0; x < axis.Length; x++)
                Assert.Equal(Resample(samples, axis.Length, x), Sum(taps, x, i => coefficients[i]), tolerance: 0.01);
        },
        iter: 300);

    [Fact]
    public void GetBufferSize_DoesNotGrowWithImageHeight()
    {
        var across = new Axis(800, 400, 2, false);

        var low = PlaneScaler.GetBufferSize(CreateScaling(across, across, 4, false));
        var high = PlaneScaler.GetBufferSize(CreateScaling(across, new Axis(16_000, 8_000, 2, false), 4, false));

        Assert.Equal(low, high);
    }

    private static Scaling CreateScaling(Axis across, Axis down, int side, bool isTransposed) => new(
        side, new McuLayout(across.Padded(side) / (across.Blocks * side), across.Blocks * side, down.Blocks * side),
        across.Taps(side), down.Taps(side), isTransposed);

    private static Plane Scale(float[][] source, Scaling scaling)
    {
        var (_, width, height) = scaling.Layout;
        using var scaler = new PlaneScaler(scaling);
        for (var y = 0; y < source.Length; y++)
        {
            var row = MemoryMarshal.Cast<Vector256<float>, float>(scaler.Input[(y % height * scaler.Stride)..]);
            for (var x = 0; x < source[y].Length; x++)
            {
                var (mcu, column) = Math.DivRem(x, width);
                row[(((mcu / 8 * width) + column) * 8) + (mcu % 8)] = source[y][x];
            }
            if ((y + 1) % height == 0) scaler.Advance();
        }
        return scaler.TakeResult();
    }

    // Some values fall outside the range from black to white, which exercises clamping.
    private static float[] Noise(Axis axis, int side, Random random) =>
        [.. Enumerable.Range(0, axis.Padded(side)).Select(_ => random.Next(-1300, 1300) / 8f / side)];

    // Scalar version of the vectorized sum, with the additions in the same order.
    private static float Sum(FilterTaps taps, int sample, Func<int, float> source)
    {
        var (index, sum) = (taps.IsReversed ? taps.Length - 1 - sample : sample, 0f);
        for (var i = 0; i < taps.Weights(index).Length; i++)
            sum += source(taps.First(index) + i) * taps.Weights(index)[i];
        return sum;
    }

    private static double Resample(double[] samples, int length, int x)
    {
        var step = (double)samples.Length / length;
        var (sum, weights) = (0.0, 0.0);
        for (var i = -4 * samples.Length; i < 5 * samples.Length; i++)
        {
            var distance = (i + 0.5 - ((x + 0.5) * step)) / Math.Max(1, step);
            var weight = Math.Abs(distance) < 3 ? Sinc(distance) * Sinc(distance / 3) : 0;
            (sum, weights) = (sum + (weight * samples[Math.Clamp(i, 0, samples.Length - 1)]), weights + weight);
        }
        return sum / weights;
    }

    private static double Sinc(double x) => x == 0 ? 1 : Math.Sin(Math.PI * x) / (Math.PI * x);

    private sealed record Axis(int Source, int Length, int Blocks, bool IsReversed)
    {
        public int Padded(int side) => (Source + (Blocks * side) - 1) / (Blocks * side) * Blocks * side;

        public FilterTaps Taps(int side) =>
            new(..Source, side, IsReversed ? Source : 0, (IsReversed ? -1.0 : 1.0) * Source / Length, Length);
    }
}
