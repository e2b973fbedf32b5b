using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests that text in a font that is not embedded is either right or reported.</summary>
[Trait("Suite", "engines")]
public sealed class PdfLetterTests(Kernels kernels)
{
    private static readonly ExternalTool Poppler = new("pdftoppm", "poppler-utils");

    private static readonly string[] Kinds =
    [
        "/Type1", "/TrueType", "/TrueType/FontDescriptor<</Flags 4>>", "/TrueType/FontDescriptor<</Flags 32>>",
    ];

    // Only version 2 of the Liberation fonts has Hebrew and Vietnamese.
    [Theory]
    [InlineData("ArialMT", "Ré“", true)]
    [InlineData("ArialMT", "АБВ", true)]
    [InlineData("ArialMT", "Δλξ", true)]
    [InlineData("ArialMT", "łřő", true)]
    [InlineData("ArialMT", "אםש", false)]
    [InlineData("ArialMT", "ệơữ", false)]
    [InlineData("TimesNewRomanPS-BoldMT", "ЖяΩ", true)]
    [InlineData("Arial-ItalicMT", "Ж≤□", true)]
    public async Task Letters_AreThoseThatPopplerDraws(string font, string text, bool isInEveryVersion)
    {
        var reference = Poppler.Run(
            Create(Kinds[^1], font, text), "a.pdf", "a.png", "-png", "-r", "288", "-singlefile", "a.pdf", "a");
        foreach (var kind in Kinds)
        {
            var result = await kernels.ConvertAsync(Create(kind, font, text), "width=800&format=png&on-damage=keep");

            if (!isInEveryVersion && result.Warnings == ImageWarnings.PdfFont) continue;
            Assert.Equal((kind, ImageWarnings.None), (kind, result.Warnings));
            Assert.InRange(Raster.From(result.Bytes).Error(Raster.From(reference)), 0, 2);
        }
    }

    [Theory]
    [InlineData("aaก")]
    [InlineData("aaب")]
    [InlineData("aa☃")]
    public async Task CharacterThatTheSubstituteLacks_IsRejected(string text)
    {
        foreach (var kind in Kinds)
        {
            var pdf = Create(kind, "Arial", text);

            Assert.Equal(ConversionFailure.UnsupportedFormat, (await kernels.TryAsync(pdf, "")).Failure);
            Assert.Equal(ImageWarnings.PdfFont, (await kernels.ConvertAsync(pdf, "on-damage=keep")).Warnings);
        }
    }

    [Theory]
    [InlineData("<02440245> Tj", ImageWarnings.PdfFont)]
    [InlineData("<00440045> Tj", ImageWarnings.PdfFont)]
    [InlineData("3 Tr <02440245> Tj", ImageWarnings.None)]
    public async Task GlyphNumbersOfAMissingFont_GiveAWarningIfVisible(string content, ImageWarnings expected)
    {
        var pdf = PdfFile.WithFont(
            "/Type0/BaseFont/ArialMT/Encoding/Identity-H/DescendantFonts[<</Subtype/CIDFontType2/BaseFont/ArialMT>>]",
            content);

        Assert.Equal(expected, (await kernels.ConvertAsync(pdf, "on-damage=keep")).Warnings);
    }

    [Theory]
    [InlineData("/Type1/BaseFont/Symbol")]
    [InlineData("/Type1/BaseFont/ZapfDingbats")]
    [InlineData("/TrueType/BaseFont/Arial")]
    [InlineData("/Type3/FontMatrix[1 0 0 1 0 0]/FirstChar 97/Widths[1]/Encoding<</Differences[97/g7]>>"
        + "/CharProcs<</g7 7 0 R>>")]
    public async Task BuiltInOrDrawnFont_GivesNoWarning(string font)
    {
        var result = await kernels.ConvertAsync(PdfFile.WithFont(font, "(a4\\267 \\t) Tj"), "");

        Assert.Equal(ImageWarnings.None, result.Warnings);
        Assert.InRange(Raster.From(result.Bytes).Mean(), 150, 252);
    }

    // The widths differ, because poppler would otherwise choose a monospaced font.
    private static byte[] Create(string kind, string font, string text) => PdfFile.WithFont(
        $"{kind}/BaseFont/{font}/FirstChar 128/LastChar 130/Widths[1100 1050 1000]/Encoding<</BaseEncoding"
        + $"/WinAnsiEncoding/Differences[128{string.Concat(text.Select(letter => $"/uni{(int)letter:X4}"))}]>>",
        "<808182> Tj");
}
