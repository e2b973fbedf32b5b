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
        ["root transform"] =
            Create("<rect x='52' width='44' height='48' fill='red'/>", Box + " transform='rotate(180)'"),
        ["root transform in CSS"] =
            Styled("svg{transform:scaleX(-1)}", "<rect x='52' width='44' height='48' fill='red'/>"),
        ["background in CSS"] = Styled("svg{background:red}path,rect{display:none}", ""),
        ["first child"] = Create(
            $"<rect {Box}/><style>:first-child{{fill:red}}svg{{fill:blue!important}}</style>",
            Box + " style='background:#00f'"),
        ["nested svg selector"] = Styled("svg svg rect,*>*>rect{fill:blue}", $"<rect {Box} fill='red'/>"),
        ["rem"] =
            Styled("rect{stroke:red;stroke-width:1rem}", "<g font-size='1'><rect width='3rem' height='2rem'/></g>"),
        ["required features"] = Create(
            $"<switch><rect {Box} fill='red' requiredFeatures='urn:none'/><rect {Box}/></switch>"),
        ["path data in a style"] = Create("<path style='fill:red;d:path(\"M0 0H64V48H0Z\")'/>"),
        ["path data in a rule"] = Styled(".a{d:path('M0 0H64V48H0Z')}", "<path class='a' d='M0 0H8V8H0Z' fill='red'/>"),
        ["hover in a list"] = Styled("rect,a:hover{fill:red}rect:hover{fill:blue}", $"<rect {Box}/>"),
        ["print style sheet"] = Create($"<style media='print'>rect{{fill:blue}}</style><rect {Box} fill='red'/>"),
        ["symbol size"] = Create(
            "<symbol id='s' viewBox='0 0 4 3' width='44' height='33'><rect width='4' height='3' fill='red'/></symbol>"
            + "<use href='#s'/>"),
        ["parentheses in ID"] = WithGradient("a_(1)", "url(\"#a_(1)\")"),
        ["escaped ID"] = WithGradient("a(1)", @"url(#a\(1\))"),
        ["percent-encoded ID"] = WithGradient("é 1", "url(#%C3%A9%201)"),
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

    private static byte[] WithGradient(string id, string fill) =>
        Create($"<linearGradient id='{id}'><stop stop-color='red'/></linearGradient><rect {Box} fill='{fill}'/>");
}
