using System.Text;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Svg;

/// <summary>Builds SVG files for tests.</summary>
internal static class SvgDrawings
{
    public const string Box = "width='96' height='48'";

    /// <summary>Drawings of 96 × 48 pixels that are red at (40, 24) only if one feature works.</summary>
    public static Dictionary<string, byte[]> Red { get; } = new()
    {
        ["millimeters"] = Create("<rect width='44' height='48' fill='red'/>", "width='25.4mm' height='36pt'"),
        ["inches inside"] = Create("<rect width='.5in' height='1in' fill='red'/>"),
        ["small viewBox"] = Create("<rect width='.15' height='1' fill='red'/>", Box + " viewBox='0 0 .3 .15'"),
        ["default font size"] = Create("<rect width='3em' height='2em' fill='red'/>"),
        ["background"] = Create("", Box + " viewBox='50 50 1 9' style='background-color: red'"),
        ["child of root"] = Styled(":root>rect{fill:red}", $"<rect {Box}/>"),
        ["root font size"] = Styled(":root{font-size:160px}", "<rect width='.3em' height='.2em' fill='red'/>"),
        ["root variable"] = Styled(":root{--a:red}rect{fill:var(--a)}", $"<rect {Box}/>"),
        ["variable in attribute"] = Create($"<g style='--a:red'><rect {Box} fill='var(--a)'/></g>"),
        ["variable fallback"] = Styled("svg{--b:red}", $"<rect {Box} style='fill:var(--a, var(--b))'/>"),
        ["variable cycle"] = Styled("*{--a:var(--a)}rect{fill:var(--a)}", $"<g fill='red'><rect {Box}/></g>"),
        ["variable scope"] = Styled(
            "#b>.x{--a:red}.x{--a:blue}g rect{fill:var(--a)}rect:hover{--a:lime}",
            $"<g id='b'><rect class='y x' {Box}/></g><g><rect class='x' width='8' height='8'/></g>"),
        ["variable overridden"] = Styled("*{--a:blue}.x{fill:red}rect{fill:var(--a)}", $"<rect class='x' {Box}/>"),
        ["variable important"] = Styled(
            "*{--a:red}rect{fill:var(--a)!important}", $"<rect style='fill:blue' {Box}/>"),
        ["dark theme"] = Styled(
            "svg{--a:red}@media (prefers-color-scheme:dark){svg{--a:blue}}", $"<rect {Box} fill='var(--a)'/>"),
        ["references"] = Create(
            $"<defs><linearGradient id='g'><stop stop-color='red'/></linearGradient><rect id='r' {Box}/>"
            + "<clipPath id='c'><rect width='64' height='32'/></clipPath></defs>"
            + "<use xlink:href='#r' style='fill:url(\"#g\")' clip-path='url(#c)' transform='translate(8)'/>"),
        ["entities"] = Encoding.UTF8.GetBytes(
            "<!DOCTYPE svg PUBLIC '-//W3C//DTD SVG 1.1//EN' 'svg11.dtd' [<!ENTITY n 'http://www.w3.org/2000/svg'>"
            + $"<!ENTITY s 'fill:red'>]><svg xmlns='&n;' {Box}><rect {Box} style='&s;'/></svg>"),
        ["PNG"] = Create(Embed(MagickFormat.Png32)),
        ["JPEG"] = Create(Embed(MagickFormat.Jpeg)),
        ["WebP"] = Create(Embed(MagickFormat.WebP)),
        ["GIF"] = Create(Embed(MagickFormat.Gif)),
        ["BMP"] = Create(Embed(MagickFormat.Bmp3)),
        ["nested SVG"] = Create(Embed(Create(Embed(MagickFormat.WebP)), "image/svg+xml")),
    };

    public static byte[] Create(string content, string root = Box) => Encoding.UTF8.GetBytes(
        $"<svg xmlns='http://www.w3.org/2000/svg' xmlns:xlink='http://www.w3.org/1999/xlink' {root}>{content}</svg>");

    public static byte[] Styled(string css, string content) => Create($"<style>{css}</style>{content}");

    public static string Embed(byte[] image, string type = "image/png") =>
        $"<image {Box} xlink:href='data:{type};base64,"
        + $"{Convert.ToBase64String(image, Base64FormattingOptions.InsertLineBreaks)}'/>";

    public static string Embed(MagickFormat format) =>
        Embed(Raster.Paint(96, 48, (_, _) => ColorAssert.Red).Encode(format));
}
