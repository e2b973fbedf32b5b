using static System.FormattableString;

namespace Millrace.Kernel.Tests.Svg;

/// <summary>
/// Generates a drawing of 96 × 48 pixels with shapes, gradients, unusual IDs, selectors and transforms.
/// </summary>
internal sealed class RandomDrawing(int seed)
{
    private static readonly (string Id, string[] Urls)[] Gradients =
    [
        ("g", ["url(#g)", "url(\"#g\")", "url( #g ) red"]),
        ("Gradient_(1)", ["url(\"#Gradient_(1)\")", @"url(#Gradient_\(1\))", "url(#Gradient_%281%29)"]),
        ("Dégradé 2", ["url(\"#Dégradé 2\")", "url(#D%C3%A9grad%C3%A9%202)"]),
        ("a@2x", ["url(#a@2x)"]),
    ];

    private static readonly string[] Compounds =
    [
        "svg", "*", "g", "rect", "path", "circle", ".a", ".b", ":root", ":first-child", ":nth-child(2)", "[x]", "#s3",
        ":not(.a)", @".c\:d", "g.a",
    ];

    private readonly Random _random = new(seed);
    private int _shapes;

    public byte[] Create()
    {
        var gradients = string.Concat(Gradients.Select(each =>
            $"<linearGradient id='{each.Id}'><stop stop-color='{Color()}'/><stop offset='1' stop-color='{Color()}'/>"
            + "</linearGradient>"));
        var root = Pick("", " viewBox='0 0 96 48'", " viewBox='-8 4 64 64'", " x='9'")
            + Pick("", "", " transform='rotate(180)'", " transform='scale(-1 1)'", " style='background:#cde'");
        return SvgDrawings.Create(
            $"{Repeat(4, () => Element(0))}<defs>{gradients}</defs><style>{Repeat(4, Rule)}</style>",
            SvgDrawings.Box + root);
    }

    private string Element(int depth)
    {
        var common = $"id='s{_shapes++}' class='{Pick("", "a", "b", "a b", "c:d")}'"
            + Pick("", $" fill='{Paint()}'", $" style='fill:{Paint()}'");
        var transform = Pick("", $" transform='rotate({Number()} 48 24)'", $" transform='translate({Number()})'");
        return _random.Next(depth < 2 ? 5 : 3) switch
        {
            0 => $"<rect {common}{transform} x='{Number()}' width='{Pick("2rem", "40%", "30")}' height='{Number()}'/>",
            1 => $"<circle {common}{transform} cx='{Number()}' cy='{Number()}' r='{Number()}'/>",
            2 => $"<path {common}{transform} d='M{Number()} 0L96 {Number()}H{Number()}z'/>",
            3 => $"<g {common}{transform}>{Repeat(3, () => Element(depth + 1))}</g>",
            _ => $"<svg {common} x='{Number()}' width='50%'>{Repeat(3, () => Element(depth + 1))}</svg>",
        };
    }

    private string Rule() => Selector() + Pick("", "," + Selector())
        + "{" + Pick($"fill:{Paint()}", $"stroke:{Color()}", "fill-opacity:.5", "stroke-width:.25rem")
        + Pick("}", "!important}");

    private string Selector() => Pick(Compounds) + Repeat(3, () => Pick("", Pick(" ", ">", "+") + Pick(Compounds)));

    private string Paint() => Pick(Color(), Pick(Gradients[_random.Next(Gradients.Length)].Urls));

    private string Color() => Invariant($"#{_random.Next(1 << 24):x6}");

    private string Number() => Invariant($"{_random.Next(4, 48)}");

    private string Repeat(int max, Func<string> create) =>
        string.Concat(Enumerable.Range(0, _random.Next(1, max + 1)).Select(_ => create()));

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];
}
