using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Kernel.Tests.Svg.SvgDrawings;

namespace Millrace.Kernel.Tests.Svg;

public sealed class SvgRewritingTests(Kernels kernels)
{
    [Theory]
    [InlineData("", "alignment-baseline='central'")]
    [InlineData("text{alignment-baseline:central}", "")]
    [Trait("Suite", "engines")]
    public async Task AlignmentBaseline_CentersTheText(string css, string attribute)
    {
        var svg = Styled(css, $"<text y='24' font-size='30' font-family='sans-serif' {attribute}>HE</text>");

        var image = await kernels.RasterAsync(svg, "");

        int[] rows = [.. Enumerable.Range(0, 48).Where(y => Enumerable.Range(0, 96).Any(x => image[x, y].Alpha > 128))];
        Assert.InRange(rows.Average(), 21, 26);
    }

    [Fact]
    public async Task PathLength_WithDashesInPercent_GivesAWarning()
    {
        var svg = Create("<path d='M0 9H90' pathLength='1' stroke-dasharray='5%'/>");

        using var image = (await kernels.TryAsync(svg, "")).Image;

        Assert.Equal(ImageWarnings.SvgPathLength, image!.Warnings);
    }

    [Theory]
    [InlineData("application/x-font-opentype", true)]
    [InlineData("application/vnd.ms-opentype", true)]
    [InlineData("font/sfnt", true)]
    [InlineData("", true)]
    [InlineData("font/a+xml", false)]
    [InlineData("image/svg+xml", false)]
    public async Task Sanitize_KeepsOnlyDataThatIsNeverADocument(string type, bool isKept)
    {
        var svg = Styled($"@font-face{{font-family:a;src:url(\"data:{type};base64,AAEA\")}}", "");

        var result = await kernels.ConvertAsync(svg, "format=svg");

        Assert.Equal(isKept, Encoding.UTF8.GetString(result.Bytes).Contains("AAEA", StringComparison.Ordinal));
    }

    // Quadratic time would exceed the kernel's deadline.
    [Fact]
    public async Task ManyRemovedAttributes_AreConverted()
    {
        var attributes = string.Concat(Enumerable.Range(0, 100_000).Select(i => $" a{i}='url(b)'"));

        var image = await kernels.RasterAsync(Create($"<rect {Box} fill='red'{attributes}/>"), "");

        ColorAssert.Near(ColorAssert.Red, image[40, 24]);
    }

    [Theory]
    [InlineData("g", "<use href='#aPREVIOUS'/>")]
    [InlineData("mask", "<rect width='9' height='9' mask='url(#aPREVIOUS)'/>")]
    public async Task ExponentialReferences_AreRejectedAsTooLarge(string element, string reference)
    {
        string Refer(int level) => reference.Replace("PREVIOUS", $"{level}", StringComparison.Ordinal);
        var levels =
            Enumerable.Range(1, 30).Select(i => $"<{element} id='a{i}'>{Refer(i - 1)}{Refer(i - 1)}</{element}>");

        var outcome =
            await kernels.TryAsync(Create($"<defs><g id='a0'/>{string.Concat(levels)}</defs>{Refer(30)}"), "");

        Assert.Equal(ConversionFailure.TooManyBytes, outcome.Failure);
    }
}
