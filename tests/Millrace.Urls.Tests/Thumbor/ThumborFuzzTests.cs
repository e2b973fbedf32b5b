using System.Text;
using CsCheck;
using Millrace.Fuzz;
using Millrace.Imaging.Tests;
using Millrace.Urls.Thumbor;

namespace Millrace.Urls.Tests.Thumbor;

public sealed class ThumborFuzzTests
{
    private static readonly ThumborDialect Dialect = new();

    private static readonly Gen<string> Segments = Optional("meta/", "debug/").Select(
        Optional("trim/", "trim:bottom-right:#/", "#x#:#x#/", "0.1x0:0.7x1.0/"),
        Optional("fit-in/", "full-fit-in/", "adaptive-fit-in/", "stretch/"),
        Optional("#x#/", "-#x/", "x-#/", "origx#/", "#x#/#x#/"),
        Optional("left/", "right/bottom/", "smart/"),
        (a, b, c, d, e) => a + b + c + d + e);

    private static readonly Gen<string> Filters = DialectTesting.Pick(
        "fill(#)", "fill(red)", "rotate(90)", "rotate(-#)", "proportion(0.#)", "upscale()", "no_upscale()", "stretch()",
        "focal(#x#:#x#)", "blur(#,0.#)", "sharpen(#,#,true)", "brightness(-#)", "contrast(#)", "saturation(0.#)",
        "quality(#)", "max_bytes(#)", "format(png)", "format(gif)", "format(svg)", "format(ico)",
        "cover()", "watermark(b,-#,#p,#)",
        "watermark(b,repeat,center,0.#,#,none)", "((", ")", "%").Array[0, 4]
        .Select(filters => filters.Length == 0 ? "" : $"filters:{string.Join(':', filters)}/");

    [Theory]
    [InlineData(4_000)]
    [InlineData(300_000, Traits = ["Length", "long"])]
    public void Parse_WithRandomTarget_KeepsTheInvariants(int targets) =>
        DialectTesting.FillNumbers(Segments.Select(Filters, (segments, filters) => $"/unsafe/{segments}{filters}a.jpg"))
            .Sample(Check, iter: targets, seed: DialectTesting.Seed, threads: 1);

    [Fact]
    public void Parse_WithArbitraryText_KeepsTheInvariants() =>
        Gen.OneOf(Gen.String, Gen.String["/x:-.%3A019()?"]).Select(text => "/unsafe/" + text)
            .Sample(Check, iter: 2_000, seed: DialectTesting.Seed, threads: 1);

    [Fact]
    public void Parse_WithFuzzSeeds_KeepsTheInvariants() =>
        Assert.All(Corpus.FuzzSeeds("thumbor"), seed => Check(Encoding.UTF8.GetString(seed)), throwIfEmpty: true);

    private static void Check(string target) => DialectInvariants.Check(Dialect, target);

    private static Gen<string> Optional(params string[] choices) => DialectTesting.Pick<string>([.. choices, "", ""]);
}
