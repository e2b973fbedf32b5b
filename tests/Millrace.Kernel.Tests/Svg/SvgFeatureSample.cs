using System.Text;
using System.Xml.Linq;
using ImageMagick;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Svg;

/// <summary>What Millrace does with a feature, compared with Chromium.</summary>
internal enum Verdict
{
    /// <summary>The feature has an effect, and the images match.</summary>
    Same,

    /// <summary>Chromium shows no effect, and the images match.</summary>
    Inert,

    /// <summary>The feature has an effect, but the renderers take its measures from different font metrics.</summary>
    Similar,

    /// <summary>Only the style differs, and the result has a warning.</summary>
    Style,

    /// <summary>The drawing is rejected.</summary>
    Rejected,
}

/// <summary>A scene whose element <c>s</c> has a feature.</summary>
/// <param name="Context">Other declarations that the feature needs.</param>
internal sealed record SvgFeatureSample(Verdict Verdict, string Scene, string Name, string Value, string Context)
{
    public const int Width = 160;
    public const int Height = 80;

    private const string Rect = "x='40' y='20' width='60' height='40'";
    private const string Exact = "x='0' y='0' width='1' height='1'";
    private const string Line = "<path id='s' d='M30 60L70 20L110 60H140'/>";
    private const string Text = "x='30' y='50'";
    private const string Ramp = "<stop stop-color='red'/><stop id='s' offset='1' stop-color='lime'/>";

    private static readonly string Checkers = Convert.ToBase64String(
        Raster.Paint(2, 2, (x, y) => x == y ? ColorAssert.Red : ColorAssert.White).Encode(MagickFormat.Png24));

    private static readonly Dictionary<string, string> Scenes = new()
    {
        ["rect"] = $"<rect id='s' {Rect}/>",
        ["bare"] = "<rect id='s' height='40'/>",
        ["circle"] = "<circle id='s' cx='70' cy='40' r='25'/>",
        ["ellipse"] = "<ellipse id='s' cx='70' cy='40' rx='40' ry='20'/>",
        ["polygon"] = "<polygon id='s' points='40,20 100,20 70,60'/>",
        ["path"] = "<path id='s' d='M40 20h60v40h-60zM55 30h30v20h-30z'/>",
        ["curve"] = "<path id='s' d='M40 60C40 0 100 0 100 40a20 20 0 0 1-20 20z'/>",
        ["group"] = $"<g id='s'><rect {Rect}/><circle cx='110' cy='40' r='20'/></g>",
        ["hidden"] = $"<g visibility='hidden'><rect id='s' {Rect}/></g>",
        ["none"] = $"<rect id='s' class='none' {Rect}/>",
        ["inner"] = $"<svg viewBox='20 10 80 40'><rect id='s' x='30' y='20' width='20' height='10'/></svg>",
        ["viewport"] = $"<svg id='s' width='70' height='40'><rect {Rect}/></svg>",
        ["line"] = $"<g fill='none' stroke='red' stroke-width='14'>{Line}</g>",
        ["ring"] = "<circle id='s' cx='70' cy='40' r='25' fill='none' stroke='red' stroke-width='14'/>",
        ["thin"] = $"<g fill='none' stroke='red'>{Line}</g>",
        ["scaled"] = "<path id='s' d='M4 8H30' stroke='red' stroke-width='4' transform='scale(5)'/>",
        ["stroked"] = $"<g stroke='blue' stroke-width='16'><rect id='s' {Rect}/></g>",
        ["overlap"] = "<rect width='70' height='80' fill='lime'/>"
            + $"<g id='s'><rect {Rect} style='mix-blend-mode:multiply'/></g>",
        ["gradient"] = $"<linearGradient id='g'>{Ramp}</linearGradient><rect {Rect} fill='url(#g)'/>",
        ["ramp"] = $"<linearGradient id='s'>{Ramp.Replace("id='s'", "", StringComparison.Ordinal)}</linearGradient>"
            + $"<rect {Rect} fill='url(#s)'/>",
        ["clip"] = "<clipPath id='c'><path id='s' d='M40 20h60v40h-60zM55 30h30v20h-30z'/></clipPath>"
            + $"<rect {Rect} clip-path='url(#c)'/>",
        ["mask"] = $"<mask id='s'><rect width='70' height='80' fill='#000'/></mask><rect {Rect} mask='url(#s)'/>",
        ["shared"] = $"<rect id='s' {Rect}/><rect y='62' width='160' height='18' mask='url(#dark)'/>",
        ["flood"] = $"<filter id='f' {Exact}><feFlood id='s'/></filter><rect {Rect} filter='url(#f)'/>",
        ["light"] = $"<filter id='f' {Exact}><feDiffuseLighting id='s'><feDistantLight elevation='90'/>"
            + $"</feDiffuseLighting></filter><rect {Rect} filter='url(#f)'/>",
        ["matrix"] = "<filter id='f'><feColorMatrix id='s' type='saturate' values='0'/></filter>"
            + $"<rect {Rect} fill='blue' filter='url(#f)'/>",
        ["image"] = $"<image id='s' width='80' height='80' href='data:image/png;base64,{Checkers}'/>",
        ["text"] = $"<text id='s' {Text}>key 19</text>",
        ["parent"] = $"<g id='s'><text {Text}><tspan>key 19</tspan></text></g>",
        ["outer"] = "<g id='s'><text x='10' y='50'> 1   9</text></g>",
        ["span"] = $"<text {Text}>10<tspan id='s'>25</tspan></text>",
        ["spaces"] = $"<text id='s' x='10' y='50'> 1   9</text>",
        ["kerned"] = "<text id='s' x='10' y='50'>AVATAV</text>",
        ["serif"] = "<text id='s' x='10' y='50' font-family='Noto Serif'>Sale 19</text>",
        ["hebrew"] = "<text id='s' x='80' y='50'>אב 1!</text>",
        ["han"] = "<text id='s' x='60' y='50' font-size='48' font-family='Noto Sans CJK SC'>直门</text>",
        ["column"] = "<text id='s' x='60' y='5'>19</text>",
        ["hancolumn"] = "<text id='s' x='60' y='5' xml:lang='ja' font-family='Noto Sans CJK JP'>日本</text>",
        ["textpath"] = "<path id='p' d='M10 50H150'/><text><textPath id='s' href='#p'>19</textPath></text>",
    };

    /// <summary>The scene without the feature.</summary>
    public byte[] Control => Create(_ => { });

    public byte[] AsAttribute => Create(element => element.SetAttributeValue(
        Name.StartsWith("xml:", StringComparison.Ordinal) ? XNamespace.Xml + Name[4..] : Name.TrimStart('-'), Value));

    public byte[] AsProperty => Create(element => element.SetAttributeValue("style", $"{Context};{Name}:{Value}"));

    public override string ToString() => $"{Verdict} {Scene} {Name}: {Value}";

    /// <summary>Parses a line such as <c>Same rect fill: blue | stroke:red</c>.</summary>
    public static SvgFeatureSample Parse(string line)
    {
        var sides = line.Split(" | ");
        var words = sides[0].Split(' ', 4, StringSplitOptions.RemoveEmptyEntries);
        var context = sides.ElementAtOrDefault(1) ?? "";
        return new(Enum.Parse<Verdict>(words[0]), words[1], words[2][..^1], words[3], context);
    }

    /// <summary>Returns a drawing with the definitions and the text properties that all samples share.</summary>
    public static byte[] Draw(string content) => SvgDrawings.Create(
        "<style>.none{display:none}</style>"
        + "<marker id='dot' overflow='visible' markerUnits='userSpaceOnUse'><circle r='10' fill='blue'/></marker>"
        + "<clipPath id='left'><rect width='70' height='80'/></clipPath>"
        + "<mask id='white'><rect width='70' height='80' fill='#fff'/></mask>"
        + "<mask id='dark'><rect width='70' height='80' fill='#000'/></mask>"
        + "<filter id='blur'><feGaussianBlur stdDeviation='4'/></filter>"
        + $"<rect width='9' height='9'/>{content}",
        $"width='{Width}' height='{Height}' fill='red' font-family='DejaVu Sans' font-size='32' "
        + "text-rendering='geometricPrecision'");

    private byte[] Create(Action<XElement> addFeature)
    {
        var root = XElement.Parse(Encoding.UTF8.GetString(Draw(Scenes[Scene])), LoadOptions.PreserveWhitespace);
        var subject = root.Descendants().Single(each => each.Attribute("id")?.Value == "s");
        if (Context.Length > 0) subject.SetAttributeValue("style", Context);
        addFeature(subject);
        return Encoding.UTF8.GetBytes(root.ToString(SaveOptions.DisableFormatting));
    }
}
