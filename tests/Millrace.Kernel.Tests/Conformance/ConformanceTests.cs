using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Converts seeded random images in every mode of every format and compares the results with an independent decoder.
/// <c>./dev conform</c> runs more rounds and prints a summary table.
/// </summary>
[Trait("Suite", "engines")]
public sealed class ConformanceTests(Kernels kernels)
{
    public static TheoryData<string> Formats => [.. Modes.All.Select(mode => mode.Format).Distinct()];

    [Theory]
    [MemberData(nameof(Formats))]
    public Task EveryMode_MatchesIndependentDecoder(string format) => ConformanceTable.RunAsync(
        format, [.. Modes.All.Where(mode => mode.Format == format)], mode => mode.Name, FindMismatchAsync);

    private async Task<string?> FindMismatchAsync(Mode mode, int seed)
    {
        var (source, expected) = mode.CreateSource(ConformanceTable.Paint(seed));
        var outcome = await kernels.TryAsync(source, mode.Transform);
        using var image = outcome.Image;
        if (image is null) return $"{outcome.Failure}: {outcome.Reason}";
        return ImageComparison.FindMismatch(expected, mode.Decode(image.Bytes.ToArray()), mode.Tolerance);
    }
}
