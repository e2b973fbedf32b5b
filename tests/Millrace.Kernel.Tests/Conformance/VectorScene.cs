using System.Text;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;
using static System.FormattableString;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Generates a random scene of 96 × 72 pixels with shapes, text and an embedded image. The content covers exactly the
/// rectangle from (12, 6) to (84, 54), so the result of trimming is known.
/// </summary>
internal sealed class VectorScene(int seed)
{
    public const int Width = 96;
    public const int Height = 72;

    // Each entry has the root attributes and the transform from pixels to the resulting user units.
    private static readonly (string Root, string Units)[] SvgSizes =
    [
        ("width='96' height='72'", "scale(1)"),
        ("width='25.4mm' height='19.05mm'", "scale(1)"),
        ("width='72pt' height='54pt' viewBox='0 0 72 54'", "scale(0.75)"),
        ("width='1in' viewBox='0 0 1 0.75'", "scale(0.0104166667)"),
        ("width='6pc' height='1.905cm' viewBox='0 0 96000 72000'", "scale(1000)"),
        ("width='96px' viewBox='-10 5 48 36'", "translate(-10 5) scale(0.5)"),
        ("width='96' height='72' viewBox='0 0 96 144' preserveAspectRatio='xMidYMax slice'", "translate(0 72)"),
        ("width='96' height='72' viewBox='0 0 48 144' preserveAspectRatio='none'", "scale(0.5 2)"),
    ];

    private static readonly (string MediaType, MagickFormat Format)[] SvgImages =
    [
        ("image/png", MagickFormat.Png32), ("image/jpeg", MagickFormat.Jpeg), ("image/webp", MagickFormat.WebP),
        ("image/gif", MagickFormat.Gif),
    ];

    // Each entry has the page attributes, the matrix from pixels to page coordinates, and a form field's rectangle.
    private static readonly (string Page, string Matrix, string Field)[] PdfPages =
    [
        ("/MediaBox[0 0 96 72]", "1 0 0 -1 0 72", "40 28 56 44"),
        ("/MediaBox[0 0 300 300]/CropBox[100 50 196 122]", "1 0 0 -1 100 122", "140 78 156 94"),
        ("/MediaBox[0 0 72 96]/Rotate 90", "0 1 1 0 0 0", "28 40 44 56"),
        ("/MediaBox[-96 -72 0 0]/Rotate 180", "-1 0 0 1 0 -72", "-56 -44 -40 -28"),
        ("/MediaBox[0 0 72 96]/Rotate 270", "0 -1 -1 0 72 96", "28 40 44 56"),
    ];

    // The font is embedded in each PDF, because the renderers choose different substitutes.
    private static readonly byte[] Font = File.ReadAllBytes("/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf");

    private readonly Random _random = new(seed);

    public byte[] ToSvg()
    {
        var (root, units) = Pick(SvgSizes);
        var (mediaType, format) = Pick(SvgImages);
        var image = Convert.ToBase64String(PaintImage().Encode(format));
        return Encoding.UTF8.GetBytes(
            $"""
            <svg xmlns='http://www.w3.org/2000/svg' {root}>
            <linearGradient id='g'>
            <stop stop-color='#{Rgb()}'/><stop offset='1' stop-color='#{Rgb()}'/>
            </linearGradient>
            <clipPath id='c'><polygon points='{Point()} {Point()} {Point()} {Point()}'/></clipPath>
            <g transform='{units}'>
            <rect x='12' y='6' width='72' height='48' fill='url(#g)'/>
            <image x='54' y='12' width='24' height='24' href='data:{mediaType};base64,{image}'/>
            <polygon points='{Point()} {Point()} {Point()}' fill='#{Rgb()}'/>
            <g opacity='0.6'><circle cx='48' cy='30' r='20' fill='#{Rgb()}' clip-path='url(#c)'/></g>
            <path d='M18 {Y()} C38 {Y()} 58 {Y()} 78 {Y()}' fill='none' stroke='#{Rgb()}' stroke-width='2'/>
            <text transform='translate(18 42) rotate(-8)' font-family='DejaVu Sans' font-size='20'
             text-rendering='geometricPrecision' fill='#{Rgb()}'>{Pick(["HI", "FIG", "GEH"])}</text>
            </g></svg>
            """);
    }

    // PDFium snaps rectangles, images and glyphs to whole pixels. To compare exact outlines, the background has six
    // corners, the image is clipped, and the text is a clipping path.
    public byte[] ToPdf()
    {
        var (page, matrix, field) = Pick(PdfPages);
        var pixels = Convert.ToHexString([.. PaintImage().Rgba.Where((_, i) => i % 4 < 3)]);
        var content = $"""
            {matrix} cm {PdfRgb()} rg 12 6 m 40 6 l 84 6 l 84 54 l 40 54 l 12 54 l f
            q 66 13 m 77 24 l 66 35 l 55 24 l W n
            24 0 0 -24 54 36 cm BI /W 48 /H 48 /BPC 8 /CS /RGB /F /AHx ID {pixels}> EI Q
            {PdfRgb()} rg {Point()} m {Point()} l {Point()} l f
            q {Point()} m {Point()} l {Point()} l W n {PdfRgb()} rg 28 10 m 70 14 l 66 50 l 24 46 l f Q
            {PdfRgb()} RG 2 w 18 {Y()} m 38 {Y()} 58 {Y()} 78 {Y()} c S
            BT 7 Tr /D 20 Tf 0.99 -0.14 -0.14 -0.99 18 42 Tm ({Pick(["HI", "FIG", "GEH"])}) Tj ET
            {PdfRgb()} rg 0 0 96 72 re f
            """;
        return PdfFile.Form("", $"{PdfRgb()} rg 0 0 m 180 9 l 60 40 l f", (page, content), field, Font);
    }

    private Raster PaintImage()
    {
        var blue = (byte)_random.Next(256);
        return Raster.Paint(48, 48, (x, y) => new((byte)(x * 4), (byte)(y * 4), blue));
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private string Point() => Invariant($"{_random.Next(160, 800) / 10.0} {Y()}");

    // Curves vary only in y, because renderers differ in how they stroke a hairpin turn.
    private string Y() => Invariant($"{_random.Next(100, 500) / 10.0}");

    private string Rgb() => Invariant($"{_random.Next(200):x2}{_random.Next(200):x2}{_random.Next(200):x2}");

    private string PdfRgb() => Invariant($"0.{_random.Next(80):00} 0.{_random.Next(80):00} 0.{_random.Next(80):00}");
}
