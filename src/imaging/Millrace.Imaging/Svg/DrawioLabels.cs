using System.Text.RegularExpressions;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Svg.Css;
using static System.FormattableString;
using Style = System.Collections.Generic.Dictionary<string, string>;

namespace Millrace.Imaging.Svg;

/// <summary>
/// draw.io exports a label as HTML, with a fallback that it shortens to one line and strips of its markup, even of
/// the color that makes it legible. This class writes the whole label into the fallback.
/// </summary>
internal sealed partial class DrawioLabels(SvgDocument document, SvgStyles styles, ISvgFonts fonts)
{
    private const float LineHeight = 1.2f;
    private const float Ascent = 0.95f;

    // A label without markup consists of three nested div elements below the root.
    private const int PlainElements = 4;

    private static readonly HashSet<string> Blocks = CssText.CreateSet("div p ul li h1 h2 h3 h4 h5 h6 hr blockquote");
    private static readonly HashSet<string> Structures = CssText.CreateSet("table ol img svg math");

    private static readonly HashSet<string> Inherited = CssText.CreateSet(
        "color font-family font-size font-weight font-style text-decoration white-space baseline-shift");

    private readonly List<List<Word>> _lines = [];
    private float _width;

    public void Apply(SvgElement foreignObject)
    {
        if (foreignObject is not { Html: { } html, Parent: { Name: "switch" } choices }) return;
        if (choices.Children.FindLast(each => each is SvgElement) is not SvgElement { Name: "text" } fallback) return;
        var content = html.Flatten();
        var isComplete = content.Exists(each => each.Text.Trim() == fallback.Text.Trim());
        if (isComplete && content.Count <= PlainElements) return;
        if (!content.Exists(each => Structures.Contains(each.Name)) && TryRewrite(content, fallback)) return;
        var isShortened = !isComplete && fallback.Text.TrimEnd().EndsWith("...", StringComparison.Ordinal);
        if (isShortened || content.Exists(ChangesMeaning))
            document.AddWrong(fallback, SvgGap.Label, ImageWarnings.SvgForeignObject);
    }

    private static bool ChangesMeaning(SvgElement element) =>
        element.Name is "s" or "strike" or "del" or "sup" or "sub"
        || element.Get("style").Contains("line-through", StringComparison.Ordinal);

    private static string GetDefaultStyle(string tag) => tag switch
    {
        "b" or "strong" => "font-weight:bold",
        "i" or "em" => "font-style:italic",
        "u" => "text-decoration:underline",
        "s" or "strike" or "del" => "text-decoration:line-through",
        "sup" => "baseline-shift:super;font-size:83%",
        "sub" => "baseline-shift:sub;font-size:83%",
        "h1" => "font-weight:bold;font-size:2em",
        "h2" => "font-weight:bold;font-size:1.5em",
        _ => "",
    };

    private static Style GetStyle(SvgElement element)
    {
        var css = $"{GetDefaultStyle(element.Name)};{element.Get("style")}";
        Style style = [];
        foreach (var (name, value, _) in CssDeclaration.From(CssParser.Parse(css)).Select(CssAliases.Resolve))
        {
            if (value is not ("" or "inherit" or "initial")) style[name] = value;
        }
        return style;
    }

    private static float GetPixels(Style style, string name) =>
        SvgStyles.ParseLength(style.GetValueOrDefault(name, ""), float.NaN, float.NaN);

    // The outermost element is a line across the label, to which the text is aligned vertically.
    private bool TryRewrite(List<SvgElement> content, SvgElement fallback)
    {
        var frame = content.Count > 1 ? GetStyle(content[1]) : [];
        (_width, var y) = (GetPixels(frame, "width"), GetPixels(frame, "padding-top"));
        if (!float.IsFinite(_width + y) || !frame.TryGetValue("align-items", out var alignment)) return false;
        _lines.Clear();
        _lines.Add([]);
        Visit(content[1], [], styles.GetFontSize(fallback));
        if (styles.Budget < 0) return false;
        if (_lines[^1].Count == 0) _lines.RemoveAt(_lines.Count - 1);
        var heights = content.Select(each => GetPixels(GetStyle(each), "max-height"));
        WriteLines(fallback, y, alignment, heights.FirstOrDefault(float.IsFinite, float.MaxValue));
        return true;
    }

    // Lines beyond the greatest height are hidden.
    private void WriteLines(SvgElement fallback, float y, string alignment, float heightMax)
    {
        var sizes = _lines.ConvertAll(line => line.Max(word => (float?)word.Size) ?? styles.GetFontSize(fallback));
        var height = Math.Min(heightMax, sizes.Sum() * LineHeight);
        y -= alignment.Split(' ')[^1] switch { "center" => height / 2, "flex-end" => height, _ => 0 };
        var bottom = y + height;
        fallback.Children.Clear();
        foreach (var (line, size) in _lines.Zip(sizes))
        {
            if (y + (size / 2) > bottom) break;
            Write(line, fallback.Append("tspan", ("x", fallback.Get("x")), ("y", Invariant($"{y + (size * Ascent)}"))));
            y += size * LineHeight;
        }
    }

    private void Visit(SvgElement element, Style outer, float outerSize)
    {
        var own = GetStyle(element);
        if (own.GetValueOrDefault("display") == "none") return;
        var style = new Style(outer);
        foreach (var (name, value) in own.Where(each => Inherited.Contains(each.Key))) style[name] = value;
        var size = SvgStyles.ParseLength(own.GetValueOrDefault("font-size", ""), outerSize, outerSize);
        if (!float.IsFinite(size)) size = outerSize;
        style["font-size"] = Invariant($"{size}px");

        if (element.Name == "br") _lines.Add([]);
        EndBlock(element);
        foreach (var child in element.Children)
        {
            if (child is SvgElement inner) Visit(inner, style, size);
            else AddWords((string)child, style, size);
        }
        EndBlock(element);
    }

    private void EndBlock(SvgElement element)
    {
        if (Blocks.Contains(element.Name) && _lines[^1].Count > 0) _lines.Add([]);
    }

    private void AddWords(string text, Style style, float size)
    {
        var font = SvgStyles.CreateFont(style.GetValueOrDefault);
        var wraps = style.GetValueOrDefault("white-space") != "nowrap";
        foreach (var word in Words().Matches(Spaces().Replace(text, " ")).Select(match => match.Value))
        {
            var line = _lines[^1];
            if (word == " " && line is [] or [.., { Text: " " }]) continue;
            if (!styles.Spend(SvgEmojis.FontCost)) return;
            var width = wraps ? size * (float)fonts.Measure(word, font) : 0;
            var mayBreak = word != " " && line is [.., var last] && BreakAfter().IsMatch(last.Text);
            if (mayBreak && line.Sum(each => each.Width) + width > _width) _lines.Add([]);
            _lines[^1].Add(new(word, style, size, width));
        }
    }

    private static void Write(List<Word> line, SvgElement target)
    {
        if (line is [.., { Text: " " }]) line.RemoveAt(line.Count - 1);
        for (var (start, end) = (0, 0); start < line.Count; start = end)
        {
            var style = line[start].Style;
            while (end < line.Count && line[end].Style == style) end++;
            var span = target.Append("tspan");
            span.AddStyle(style.Select(each => new CssDeclaration(each.Key, each.Value)));
            if (style.ContainsKey("color")) span.AddStyle([new("fill", "currentColor")]);
            span.Children.Add(string.Concat(line[start..end].Select(word => word.Text)));
        }
    }

    [GeneratedRegex(@"[ \t\r\n]+")]
    private static partial Regex Spaces();

    // A line can end after a space, a hyphen, or a character of Chinese or Japanese.
    [GeneratedRegex(@" |[^ \u3000-\u9FFF-]*[\u3000-\u9FFF-]|[^ ]+")]
    private static partial Regex Words();

    [GeneratedRegex(@"[ \u3000-\u9FFF-]$")]
    private static partial Regex BreakAfter();

    private sealed record Word(string Text, Style Style, float Size, float Width);
}
