using System.Text;
using Millrace.Imaging.Svg;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Svg;

[Trait("Suite", "engines")]
public sealed class SvgPropertyTests
{
    private const int Width = 96;
    private const int Height = 48;
    private const int Columns = 5;
    private const int Rows = 40;

    [Fact]
    public void PreparedAndSanitizedDrawings_LookTheSameInChromium()
    {
        byte[][] drawings = [.. Enumerable.Range(0, Columns * Rows).Select(seed => new RandomDrawing(seed).Create())];

        var original = Show(drawings);
        var prepared = Show(drawings.Select(Prepare));
        var sanitized = Show(drawings.Select(svg => SvgSanitizer.Sanitize(svg, 1 << 20).Value!.ToBytes()));

        Assert.InRange(original.Count(cell => cell.Deviation() > 1), drawings.Length / 2, drawings.Length);
        Assert.All(Enumerable.Range(0, drawings.Length), seed =>
        {
            var (first, second) = (Compare(original[seed], prepared[seed]), Compare(original[seed], sanitized[seed]));
            Assert.True(
                Math.Max(first, second) <= Width * Height / 1000,
                $"{first} and {second} pixels differ: {Encoding.UTF8.GetString(drawings[seed])}");
        });
    }

    private static byte[] Prepare(byte[] svg)
    {
        var document = new SvgReader(1 << 20).Read(svg).Value!;
        new SvgNormalizer(new NoFonts()).Normalize(document);
        return document.ToBytes();
    }

    private static int Compare(Raster first, Raster second) => Enumerable.Range(0, Width * Height)
        .Count(i => !ColorAssert.IsNear(first[i % Width, i / Width], second[i % Width, i / Width], 2));

    private static Raster[] Show(IEnumerable<byte[]> drawings)
    {
        var images = drawings.Select(svg => $"<img src='data:image/svg+xml;base64,{Convert.ToBase64String(svg)}'>");
        var screen = Browser.TakeScreenshot(
            "<body style='margin:0;line-height:0;background:#fff'>"
            + string.Join("<br>", images.Chunk(Columns).Select(row => string.Concat(row))), 800, (Rows * Height) + 200);
        return
        [
            .. Enumerable.Range(0, Columns * Rows).Select(
                i => screen.Crop(i % Columns * Width, i / Columns * Height, Width, Height)),
        ];
    }

    private sealed class NoFonts : ISvgFonts
    {
        public string? FindMissing(string text) => null;

        public double Measure(string text, SvgFont font) => text.Length;

        public SvgEmoji? DrawEmoji(string character) => null;
    }
}
