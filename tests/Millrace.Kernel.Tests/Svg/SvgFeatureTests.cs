using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using static Millrace.Kernel.Tests.Svg.SvgFeatureSample;

namespace Millrace.Kernel.Tests.Svg;

/// <summary>Compares each feature of SVG with Chromium, both as an attribute and as a CSS property.</summary>
[Trait("Suite", "engines")]
public sealed class SvgFeatureTests(Kernels kernels)
{
    private const int Columns = 12;
    private const string White = "background=ffffff";
    private const string Text = "<text x='10' y='50'";
    private const string Rect = "<rect class='a' x='40' y='20' width='60' height='40'/>";

    // The renderers smooth the edges of letters differently. A line that is two pixels thick exceeds this tolerance.
    private static readonly Tolerance Visible = new(Mean: 3, Region: 36, Border: 36);
    private static readonly Tolerance Rough = new(Mean: 8, Region: 255, Border: 36);

    private static readonly Dictionary<string, string> Drawings = new()
    {
        ["line break in the source"] = $"{Text}>1\n9</text>",
        ["spaces inside spans"] = $"{Text}><tspan>1 </tspan><tspan>9</tspan><tspan> 7</tspan></text>",
        ["indented spans"] = $"{Text}>\n  <tspan>1 </tspan>\n  <tspan> 9</tspan>\n</text>",
        ["right-to-left spans"] = $"{Text}>אב <tspan fill='blue'>גדה</tspan></text>",
        ["positions across spans"] = "<text x='10 50 90 130' y='50'>1<tspan x='65'>23</tspan>4</text>",
        ["emoji"] = $"{Text}>Hi 🥳🇩🇪</text>",
        ["centered emoji"] = "<text x='50%' y='50%' text-anchor='middle' dominant-baseline='central'>🔴 a 🟢</text>",
        ["emoji in spans"] = "<style>#t{font:bold 1.5em Liberation Serif;transform:rotate(9deg)}</style>"
            + "<g font-size='16'><text id='t' x='20' y='20'>No<tspan x='30' dy='1.2em'>go 🎉</tspan></text></g>",
        ["reused emoji"] = "<defs><text id='t' y='40'>🎉</text></defs><use href='#t' x='10'/><use href='#t' x='90'/>",
        ["hidden emoji"] = $"{Text}>1<tspan visibility='hidden'>🎉</tspan><tspan display='none'>😂</tspan>🔴</text>",
        ["emoji without a fill"] = $"{Text} fill='none'>🎉<tspan fill='transparent'>😂</tspan></text>",
        ["translucent emoji"] = $"<g fill-opacity='.6'>{Text}>🔴<tspan fill='rgb(0 0 0 / 40%)'>🔴</tspan></text></g>",
        ["emoji in a clear color"] = $"{Text} color='#0000' fill='currentColor'>🎉</text>",
        ["emoji in a clear span"] = $"{Text}>1<tspan opacity='0'>🎉</tspan></text>",
        ["outlined emoji"] = $"{Text} fill='none' stroke='blue'>🔴</text>",
        ["reused emoji without a fill"] = "<defs><text id='t' y='40'>🎉</text></defs><use href='#t' fill='none'/>",
        ["languages"] = $"<switch>{Text} systemLanguage='de'>Ja 🎉</text>{Text} systemLanguage='fr, en-GB'>Yes</text>"
            + $"{Text}>Other</text></switch>",
        ["other language"] = $"{Text} systemLanguage='de'>Ja 🎉</text>",
        ["immediate change"] = "<rect width='90' height='70'><set attributeName='display' to='none'/></rect>",
        ["computed line"] = "<line x2='calc(100% - 9px)' y1='40' y2='calc(50% + 9px)' stroke='red' stroke-width='9'/>",
        ["computed use"] = "<defs><circle id='c' r='20'/></defs><use href='#c' x='calc(50% + 9px)' y='calc(2*20px)'/>",
        ["no scale in a rule"] = $"<style>.a{{scale:0}}</style>{Rect}",
        ["emoji between right-to-left words"] = $"{Text}>אב 🔴 גד</text>",
        ["emoji after both directions"] = $"{Text}>a אב 🔴!</text>",
        ["emoji between both directions"] = $"{Text}>🟢 אב 🔴 a</text>",
        ["emoji in a right-to-left line"] = "<text x='150' y='50' direction='rtl'>אב 🟢 a 🔴</text>",
        ["variation selector alone"] = $"{Text}>1 \uFE0F9</text>",
        ["percentages in a symbol"] = "<symbol id='s'><circle cx='50%' cy='50%' r='20'/></symbol>"
            + "<use href='#s' x='20' width='50' height='50' transform='translate(9 9)'/>",
        ["gradient without an area"] = "<radialGradient id='g' gradientTransform='translate(0 -380193) skewY(90)'>"
            + "<stop/><stop offset='1' stop-color='blue'/></radialGradient><circle r='70' fill='url(#g)'/>",
        ["transform attribute"] = "<path d='M9 9H70V50Z' transform='rotate(180)' transform-origin='center'/>",
        ["transform in a rule"] = $"<style>.a{{transform:rotate(90deg);transform-origin:70px 40px}}</style>{Rect}",
        ["use of a clipped group"] =
            $"<defs><g id='g' style='clip-path:circle(40%)'>{Rect}</g></defs><use href='#g' x='30'/>",
        ["clipped root"] = "<style>svg{clip-path:circle(30px)}</style><rect width='160' height='80'/>",
        ["screen"] = $"<style>@media screen and (min-width:100px){{.a{{display:none}}}}</style>{Rect}",
        ["small screen"] = $"<style>@media (max-width:100px){{.a{{display:none}}}}</style>{Rect}",
        ["empty fallback size"] = $"<style>.a{{width:0;width:calc(100% - 80px)}}</style>{Rect}",
        ["opacity with a variable"] = $"<style>.a{{--on:1;opacity:calc(1 - var(--on))}}</style>{Rect}",
        ["opacity for an attribute"] = $"<style>[class=a]{{opacity:calc(0)}}</style>{Rect}",
        ["any width"] = HideIf("@media (min-width:0)"),
        ["range"] = HideIf("@media (100px &lt; width &lt;= 10em)"),
        ["other range"] = HideIf("@media (height > 80px)"),
        ["landscape"] = HideIf("@media (orientation: landscape) and (min-aspect-ratio: 3 / 2)"),
        ["negation"] = HideIf("@media not print"),
        ["other devices"] = HideIf("@media tv, (min-resolution:2dppx), (-webkit-min-device-pixel-ratio:1.5)"),
        ["preferences"] = HideIf("@media (prefers-reduced-motion) or (prefers-contrast:more)"),
        ["old browsers"] = HideIf("@supports not (fill:red)"),
        ["nested condition"] = $"<style>.a{{@media screen{{display:none}}}}</style>{Rect}",
        ["light theme"] = $"<style>.a{{fill:#fff}}@media(prefers-color-scheme:light){{.a{{fill:blue}}}}</style>{Rect}",
        ["layer"] = $"<style>@layer x{{@supports (fill:red){{.a{{display:none}}}}}}</style>{Rect}",
        ["shortened label"] = Label("Do not deploy on Friday", "Do not deploy on Fri..."),
        ["label with a color"] = Label("<font color='blue'>Yes</font>", "Yes"),
        ["label with a white word"] =
            Label("Do <font color='#fff' style='background-color:#c00'>NOT</font> go", "Do NOT go"),
        ["label with a blacked-out word"] = Label("PIN <span style='background:#000'>1234</span>", "PIN 1234"),
        ["label with a background"] = Label("Stop", "Stop", "color:#fff;background-color:#c00"),
        ["label with hidden words"] = Label(
            "<i style='opacity:0'>No</i> <i style='visibility:hidden'>no</i> Go<i hidden=''>no</i>", "No no Gono"),
        ["label with a class"] = "<style>.b{display:none}</style>" + Label("Go<b class='b'> on</b>", "Go on"),
        ["label with lines"] = Label("<b>Pay</b><br/><font color='blue'>19 € now</font>", "Pay..."),
    };

    public static TheoryData<string, string> Tables => new()
    {
        { nameof(SvgFeatureTable.Painting), SvgFeatureTable.Painting },
        { nameof(SvgFeatureTable.Geometry), SvgFeatureTable.Geometry },
        { nameof(SvgFeatureTable.Clipping), SvgFeatureTable.Clipping },
        { nameof(SvgFeatureTable.Text), SvgFeatureTable.Text },
    };

    [Theory]
    [MemberData(nameof(Tables))]
    public async Task Features_AreDrawnLikeInChromiumOrReported(string name, string table)
    {
        var samples = table.Split('\n').Select(Parse).ToList();
        var shown = Show([.. samples.SelectMany(each => new[] { each.Control, each.AsAttribute, each.AsProperty })]);

        List<string> faults = [];
        foreach (var (sample, images) in samples.Zip(shown.Chunk(3)))
        {
            var (control, attribute, property) = (images[0], images[1], images[2]);
            Verdict?[] found =
            [
                await JudgeAsync(sample, sample.AsAttribute, attribute, control),
                await JudgeAsync(sample, sample.AsProperty, property, control),
            ];
            // Many features exist in only one of the two forms.
            if (found.Contains(sample.Verdict) && found.All(each => each == sample.Verdict || each == Verdict.Inert))
                continue;
            faults.Add($"{sample}: '{found[0]}' as an attribute, '{found[1]}' as a property");
        }
        Assert.True(faults.Count == 0, string.Join('\n', [name, .. faults]));
    }

    [Fact]
    public async Task Drawings_LookLikeInChromium()
    {
        var shown = Show([.. Drawings.Values.Select(Draw)]);

        List<string> faults = [];
        foreach (var ((name, content), expected) in Drawings.Zip(shown))
        {
            var found = await kernels.RasterAsync(Draw(content), White);
            if (ImageComparison.FindMismatch(expected, found, Visible) is { } fault) faults.Add($"{name}: {fault}");
        }
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact]
    public async Task Digits_WithAnEmojiFontInTheList_UseTheTextFont()
    {
        var expected = await kernels.ConvertAsync(Draw($"{Text} font-family='sans-serif'>1 29</text>"), "");

        var found = await kernels.ConvertAsync(Draw($"{Text} font-family='sans-serif,Segoe UI Emoji'>1 29</text>"), "");

        Assert.Equal(expected.Bytes, found.Bytes);
    }

    [Fact]
    public async Task Label_WithAnOldPrice_KeepsItsLine()
    {
        var found = await kernels.RasterAsync(Draw(Label("<s>1111</s> 99", "1111 99")), White);

        Assert.Contains(Enumerable.Range(30, 20), y => Enumerable.Range(48, 34).All(x => found[x, y].Red < 200));
    }

    [Fact]
    public async Task Label_WithAList_KeepsItsBullets()
    {
        var expected = await kernels.ConvertAsync(Draw(Label("• Stop<br/>• Go", "Stop...")), "");

        var found = await kernels.ConvertAsync(Draw(Label("<ul><li>Stop</li><li>Go</li></ul>", "Stop...")), "");

        Assert.Equal(expected.Bytes, found.Bytes);
    }

    [Theory]
    [InlineData("<table><tr><td>1</td><td>2</td></tr></table>", "12")]
    [InlineData("<ol><li>Stop</li></ol>", "Stop")]
    [InlineData("Stop <img src='data:,'/>", "Stop")]
    [InlineData("PIN <span style='filter:blur(9px)'>1234</span>", "PIN 1234")]
    [InlineData("PIN <span style='background:linear-gradient(#000,#000)'>1234</span>", "PIN 1234")]
    [InlineData("<table><tr><td bgcolor='#000'>1234</td></tr></table>", "1234")]
    [InlineData("<q>Safe</q>", "Safe")]
    [InlineData("PIN <span style='--a:transparent;color:var(--a,red)'>1234</span>", "PIN 1234")]
    public async Task Label_ThatCannotBeDrawn_IsRejected(string html, string fallback)
    {
        var rejected = await kernels.TryAsync(Draw(Label(html, fallback)), "");

        Assert.Contains("HTML label", rejected.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<table><tr><td>1</td><td>2</td></tr></table>", "1 2")]
    [InlineData("<span style='letter-spacing:1px;float:none;orphans:2;text-indent:0px'>Go on</span>", "Go...")]
    public async Task Label_ThatDiffersOnlyInStyle_IsConverted(string html, string fallback) =>
        await kernels.ConvertAsync(Draw(Label(html, fallback)), "");

    [Theory]
    [InlineData("这直门", "zh-CN", "ja")]
    [InlineData("に直门", "ja", "zh")]
    [InlineData("这直门", "zh-CN", "ja_JP")]
    public async Task HanCharacters_HaveTheFormsOfTheImpliedOrNamedLanguage(string text, string implied, string other)
    {
        async Task<byte[]> DrawAsync(string language) =>
            (await kernels.ConvertAsync(Draw($"{Text} {language}>{text}</text>"), "")).Bytes;

        Assert.Equal(await DrawAsync($"xml:lang='{implied}'"), await DrawAsync(""));
        Assert.NotEqual(await DrawAsync($"lang='{other}'"), await DrawAsync(""));
    }

    [Theory]
    [InlineData("label", "shortened")]
    [InlineData("<style>:is(.a){display:none}</style>" + Rect, "selector")]
    [InlineData(Text + ">a אב <tspan fill='blue'>גד</tspan></text>", "right-to-left")]
    [InlineData(Text + ">a אב 🔴 גד</text>", "emoji")]
    [InlineData(Text + ">a אב 🔴 12</text>", "emoji")]
    [InlineData("<text x='50' y='9' writing-mode='tb'>a🔴</text>", "emoji")]
    [InlineData("<defs><text id='t' y='40'>🎉</text></defs><use href='#t'/><use href='#t' fill='none'/>", "emoji")]
    public async Task Drawings_ThatWouldMislead_AreRejectedUnlessTheyStaySvg(string content, string feature)
    {
        var svg = Draw(content == "label" ? Label("<ol><li>Stop</li><li>Go</li></ol>", "Stop...") : content);

        var rejected = await kernels.TryAsync(svg, "");

        Assert.Contains(feature, rejected.Reason, StringComparison.Ordinal);
        await kernels.ConvertAsync(svg, "on-damage=keep");
        await kernels.ConvertAsync(svg, "format=svg");
    }

    private static string HideIf(string condition) => $"<style>{condition}{{.a{{display:none}}}}</style>{Rect}";

    // This is how draw.io exports a label.
    private static string Label(string html, string fallback, string style = "") =>
        "<switch><foreignObject width='100%' height='100%'><div xmlns='http://www.w3.org/1999/xhtml' "
        + "style='display:flex;align-items:unsafe center;justify-content:unsafe center;width:138px;height:1px;"
        + "padding-top:40px;margin-left:11px'><div style='font-size:0;text-align:center'><div style='display:"
        + $"inline-block;font-size:20px;font-family:Helvetica;color:#000;line-height:1.2;white-space:normal;{style}'>"
        + $"{html}</div></div></div></foreignObject><text x='80' y='46' fill='#000' font-family='Helvetica' "
        + $"font-size='20px' text-anchor='middle'>{fallback}</text></switch>";

    private static List<Raster> Show(List<byte[]> drawings)
    {
        var images = drawings.Select(svg => $"<img src='data:image/svg+xml;base64,{Convert.ToBase64String(svg)}'>");
        var screen = Browser.TakeScreenshot(
            $"<!doctype html><body style='margin:0;line-height:0;background:#fff'>{string.Concat(images)}",
            Columns * Width, ((drawings.Count / Columns) + 4) * Height);
        return [.. drawings.Select((_, i) => screen.Crop(i % Columns * Width, i / Columns * Height, Width, Height))];
    }

    // Returns null if the feature is ignored or misapplied without a warning.
    private async Task<Verdict?> JudgeAsync(SvgFeatureSample sample, byte[] svg, Raster expected, Raster control)
    {
        var outcome = await kernels.TryAsync(svg, White);
        using var image = outcome.Image;
        if (image is null) return outcome.Failure == ConversionFailure.UnsupportedFormat ? Verdict.Rejected : null;
        var found = Raster.From(image.Bytes.ToArray());
        var hasEffect = !Matches(expected, control, Visible);
        if (Matches(expected, found, Visible)) return hasEffect ? Verdict.Same : Verdict.Inert;
        if (image.Warnings != ImageWarnings.None) return Verdict.Style;
        var isIgnored = Matches(await kernels.RasterAsync(sample.Control, White), found, Tolerance.Rounding);
        if (hasEffect == isIgnored || !Matches(expected, found, Rough)) return null;
        return hasEffect ? Verdict.Similar : Verdict.Inert;
    }

    private static bool Matches(Raster expected, Raster found, Tolerance tolerance) =>
        ImageComparison.FindMismatch(expected, found, tolerance) is null;
}
