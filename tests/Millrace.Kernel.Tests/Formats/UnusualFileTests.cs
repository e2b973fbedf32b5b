using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Files that other viewers display must give their image, a warning or the true cause.</summary>
public sealed class UnusualFileTests(Kernels kernels)
{
    [Theory]
    [InlineData("Arial")]
    [InlineData("Arial-BoldMT")]
    [InlineData("TimesNewRoman,Italic")]
    [InlineData("Courier")]
    [Trait("Suite", "engines")]
    public async Task Pdf_WithCyrillicInAStandardFont_DrawsTheLetters(string font)
    {
        using var image = (await kernels.TryAsync(PdfFile.WithGlyphs(font, "/afii10024/afii10049"), "")).Image;

        Assert.Equal(ImageWarnings.None, image!.Warnings);
        Assert.InRange(Raster.From(image.Bytes.ToArray()).Mean(), 200, 250);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task Pdf_WithCyrillicInAMissingFont_GivesAWarning()
    {
        var pdf = PdfFile.WithGlyphs("Absent", "/afii10024/afii10049");

        using var image = (await kernels.TryAsync(pdf, "on-damage=keep")).Image;

        Assert.Equal(ImageWarnings.PdfFont, image!.Warnings);
    }

    // The file ends with the checksums of the compressed data and of its chunk, and with an empty chunk.
    [Theory]
    [InlineData(13, "format=png", null)]
    [InlineData(13, "width=20&format=jpeg", null)]
    [InlineData(17, "format=png", ConversionFailure.Damaged)]
    [InlineData(400, "format=png", ConversionFailure.Damaged)]
    public async Task Png_WithWrongChunkChecksum_IsAcceptedIfThePixelsAreIntact(
        int fromEnd, string query, ConversionFailure? failure)
    {
        var png = PngFile.With(Raster.Noise(40, 30));
        png[^fromEnd] ^= 1;

        var outcome = await kernels.TryAsync(png, query);

        using var image = outcome.Image;
        Assert.Equal(failure, outcome.Failure);
    }
}
