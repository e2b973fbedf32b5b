using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Kernel.Tests.Svg.SvgDrawings;

namespace Millrace.Kernel.Tests.Svg;

/// <summary>Tests that the limits on SVG are what a kernel can draw.</summary>
public sealed class SvgLimitTests(Kernels kernels)
{
    private const string Dot = "<rect x='40' y='24' width='1' height='1' fill='red'/>";

    [Theory]
    [InlineData(Dot, 500_000)]
    [InlineData("<text>a</text>", 100_000)]
    public async Task Convert_WithTooManyElements_IsRejected(string element, int count)
    {
        var outcome = await kernels.TryAsync(Create(Repeat(element, count)), "");

        Assert.Equal(ConversionFailure.TooManyBytes, outcome.Failure);
    }

    [Fact]
    public async Task Convert_WithTooManyRepetitions_IsRejected()
    {
        var outcome = await kernels.TryAsync(CreateRepeated(uses: 5_000), "");

        Assert.Equal(ConversionFailure.TooManyBytes, outcome.Failure);
    }

    [Fact]
    [Trait("Length", "long")]
    [Trait("Suite", "engines")]
    public async Task Convert_JustBelowTheLimits_Succeeds()
    {
        var path = $"<path d='M0 0{Repeat("L12.5 34.25", 1_000)}'/>";
        byte[][] drawings =
        [
            Create(Repeat(Dot, 220_000)), Create(Repeat("<text>a</text>", 49_000) + Dot),
            Create(Repeat(path, 2_700) + Dot), CreateRepeated(uses: 1_990),
        ];

        foreach (var svg in drawings) ColorAssert.Near(ColorAssert.Red, (await kernels.RasterAsync(svg, ""))[40, 24]);
    }

    private static byte[] CreateRepeated(int uses) =>
        Create($"<defs><g id='a'>{Repeat(Dot, 1_000)}</g></defs>{Repeat("<use href='#a'/>", uses)}");

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));
}
