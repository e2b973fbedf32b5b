using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

public sealed class IllustratorTests(Kernels kernels)
{
    private const string Private = "/PieceInfo<</Illustrator<</Private<</AIPrivateData1 null>>>>>>";
    private const string English = "This is an Adobe Illustrator File that was saved without PDF Content.";
    private const string German = "Dies ist eine Adobe Illustrator-Datei, die ohne PDF-Inhalt gespeichert wurde.";

    [Theory]
    [InlineData(English, 1)]
    [InlineData(German, 3)]
    public async Task Convert_WithoutPdfContent_NamesTheOptionUnlessItIsAccepted(string notice, int copies)
    {
        var file = Create(Private, notice, copies);

        var rejected = await kernels.TryAsync(file, "width=200");
        using var kept = (await kernels.TryAsync(file, "width=200&on-damage=keep")).Image;

        Assert.Equal(ConversionFailure.UnsupportedFormat, rejected.Failure);
        Assert.Contains("Create PDF Compatible File", rejected.Reason, StringComparison.Ordinal);
        Assert.True(kept!.IsDamaged);
    }

    [Theory]
    [InlineData(Private, "Template for Adobe Illustrator. Export it as PDF.")]
    [InlineData(Private, "")]
    [InlineData("", English)]
    public async Task Convert_WithArtwork_Succeeds(string entries, string text) =>
        Assert.Equal(200, (await kernels.ConvertAsync(Create(entries, text, copies: 1), "width=200")).Width);

    private static byte[] Create(string entries, string text, int copies) => PdfFile.Create((
        "/MediaBox[0 0 600 280]" + entries,
        $"BT /F 12 Tf 20 240 Td {string.Concat(Enumerable.Repeat($"({text}) Tj 0 -40 Td ", copies))} ET"));
}
