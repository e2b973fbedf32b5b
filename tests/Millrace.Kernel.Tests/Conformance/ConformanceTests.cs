using System.Globalization;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Converts seeded random images in every mode of every format and compares the results with an independent decoder.
/// <c>./dev conform</c> runs more rounds and prints a summary table.
/// </summary>
public sealed class ConformanceTests(Kernels kernels)
{
    private static readonly int Rounds = Setting("MILLRACE_CONFORM_ROUNDS", 1);
    private static readonly int Seed = Setting("MILLRACE_CONFORM_SEED", 20_261_221);

    public static TheoryData<string> Formats => [.. Modes.All.Select(mode => mode.Format).Distinct()];

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task EveryMode_MatchesIndependentDecoder(string format)
    {
        var modes = Modes.All.Where(mode => mode.Format == format).ToList();
        var wrong = new List<string>();
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var mode in modes)
            {
                if (await FindMismatchAsync(mode, Seed + round) is { } fault)
                    wrong.Add($"{format}, {mode.Name}, seed {Seed + round}: {fault}");
            }
        }

        TestFiles.Report(
            $"conform/{format}",
            FormattableString.Invariant($"{format,-6}{modes.Count,6}{modes.Count * Rounds,10}{wrong.Count,7}"));
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private async Task<string?> FindMismatchAsync(Mode mode, int seed)
    {
        var picture = Paint(new Random(seed));
        var source = mode.Encode(picture);
        var expected = mode.Expected?.Invoke(picture, source) ?? mode.Decode(source);
        var outcome = await kernels.TryAsync(source, mode.Transform);
        using var image = outcome.Image;
        if (image is null) return $"{outcome.Failure}: {outcome.Reason}";
        var found = mode.Decode(image.Bytes.ToArray());
        if ((found.Width, found.Height) != (expected.Width, expected.Height))
            return $"{found.Width} × {found.Height} instead of {expected.Width} × {expected.Height}";
        var error = found.Error(expected);
        return error <= mode.ErrorMax
            ? null
            : FormattableString.Invariant($"mean error {error:0.0} exceeds the limit of {mode.ErrorMax}");
    }

    // Paints a smooth gradient, which lossy formats preserve well, with one edge. The image is asymmetric, so any
    // rotation or flip is detected. The dimensions are random and can be odd.
    private static Raster Paint(Random random)
    {
        var (width, height) = (random.Next(17, 64), random.Next(17, 64));
        var (red, blue) = (random.Next(64, 256), random.Next(64, 256));
        var edge = random.Next(width / 4, width / 2);
        return Raster.Paint(width, height, (x, y) => new Color(
            (byte)(red * x / width), (byte)(255 * y / height), (byte)(x < edge ? blue : blue / 4)));
    }

    private static int Setting(string name, int usual) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var number)
            ? number
            : usual;
}
