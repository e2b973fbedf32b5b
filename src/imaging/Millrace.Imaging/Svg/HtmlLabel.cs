using System.Text.RegularExpressions;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>A word, or a space between words.</summary>
internal sealed record HtmlWord(string Text, HtmlStyle Style);

/// <summary>The words in the HTML of a <c>foreignObject</c>. Markup that is not listed here is unsupported.</summary>
internal sealed partial class HtmlLabel
{
    /// <summary>The number of nested div elements around the text of draw.io.</summary>
    public const int FrameDepth = 3;

    private const int WordCost = 20;
    private const string Bullet = "•";

    private static readonly HashSet<string> Blocks =
        CssText.CreateSet("div p ul li h1 h2 h3 h4 h5 h6 hr blockquote center pre section");

    private static readonly HashSet<string> Cells = CssText.CreateSet("table thead tbody tfoot colgroup col tr td th");

    private static readonly HashSet<string> Spans =
        CssText.CreateSet("span font a b strong i em u ins s strike del sup sub br wbr small big code tt label");

    private static readonly CssScope NoVariables = new([], null);

    private readonly SvgStyles _styles;
    private readonly SvgCascade _cascade;

    /// <param name="cascade">All rules of the document.</param>
    public HtmlLabel(SvgElement html, SvgStyles styles, SvgCascade cascade, float fontSize)
    {
        (_styles, _cascade) = (styles, cascade);
        VisitChildren(html, new(fontSize), depth: 0);
        if (Paragraphs[^1].Count == 0) Paragraphs.RemoveAt(Paragraphs.Count - 1);
        var words = Paragraphs.SelectMany(each => each).ToList();
        // The direction decides the order of words only in such a text.
        if (words.Exists(word => word.Style.Find("direction") == "rtl") && SvgTextDirection.IsMixed(Text))
            IsSupported = false;
        IsPlain = words.TrueForAll(word => word.Style.IsPlain);
        HasBackground = words.Exists(word => word.Style.Backgrounds.Length > 0);
    }

    /// <summary>The lines before they are wrapped.</summary>
    public List<List<HtmlWord>> Paragraphs { get; } = [[]];

    /// <summary>The values that are declared for the outermost elements.</summary>
    public List<Dictionary<string, string>> Frames { get; } = [];

    /// <summary>Whether the words and their styles are all that the HTML shows.</summary>
    public bool IsSupported { get; private set; } = true;

    public bool HasTable { get; private set; }

    /// <summary>Whether the words mean the same without their styles.</summary>
    public bool IsPlain { get; }

    public bool HasBackground { get; }

    public string Text => string.Join(' ', Paragraphs.Select(words => string.Concat(words.Select(word => word.Text))));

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

    private static CssDeclaration Resolve(CssDeclaration declaration)
    {
        var (name, value, _) = CssAliases.Resolve(declaration);
        // draw.io gives each variable its value for light themes as a fallback.
        var budget = 4L * value.Length;
        var longhand = name switch { "background" => "background-color", "list-style" => "list-style-type", _ => name };
        return new(longhand, NoVariables.Substitute(value, ref budget) ?? value);
    }

    // Only the variables of draw.io's themes are known to equal their fallbacks.
    private static bool DependsOnVariable(CssDeclaration declaration) =>
        !declaration.Name.StartsWith('-') && !declaration.Name.StartsWith("border", StringComparison.Ordinal)
        && CssScope.UsesVariable(declaration.Value.Replace("var(--ge-", "", StringComparison.Ordinal));

    private Dictionary<string, string> GetDeclared(SvgElement element)
    {
        var defaults = CssDeclaration.From(CssParser.Parse(GetDefaultStyle(element.Name)));
        var own = _styles.Cascade(_cascade, element).ToList();
        IsSupported &= !own.Exists(DependsOnVariable);
        var declarations = defaults.Concat(own).Select(Resolve);
        Dictionary<string, string> declared = [];
        foreach (var (name, value, _) in declarations.SelectMany(CssAliases.ExpandFont))
        {
            if (value is not ("" or "inherit" or "initial")) declared[name] = value;
        }
        return declared;
    }

    private void VisitChildren(SvgElement element, HtmlStyle style, int depth)
    {
        foreach (var child in element.Children)
        {
            if (child is SvgElement inner) Visit(inner, style, depth + 1);
            else AddWords((string)child, style);
        }
    }

    private void Visit(SvgElement element, HtmlStyle outer, int depth)
    {
        var own = GetDeclared(element);
        var display = own.GetValueOrDefault("display");
        if (display == "none") return;
        var isFrame = depth <= FrameDepth && Frames.Count < depth;
        if (isFrame) Frames.Add(own);
        Check(element.Name, own, isFrame);
        var style = new HtmlStyle(outer, own);
        var isBlock = display == "block" || Blocks.Contains(element.Name) || Cells.Contains(element.Name);
        if (isBlock) EndParagraph();
        AddMark(element.Name, style);
        VisitChildren(element, style, depth);
        if (isBlock) EndParagraph();
    }

    // Only a frame can cut off its text.
    private void Check(string tag, Dictionary<string, string> declared, bool isFrame)
    {
        HasTable |= Cells.Contains(tag);
        IsSupported &= Blocks.Contains(tag) || Cells.Contains(tag) || Spans.Contains(tag);
        IsSupported &= declared.Where(each => !isFrame || each.Key != "overflow")
            .All(each => HtmlStyle.IsSupported(each.Key, each.Value));
    }

    private void AddMark(string tag, HtmlStyle style)
    {
        if (tag == "br") Paragraphs.Add([]);
        if (tag == "li" && style.Find("list-style-type") != "none") AddWords(Bullet + " ", style);
    }

    // A bullet stays with the first block of its item.
    private void EndParagraph()
    {
        if (Paragraphs[^1] is not ([] or [{ Text: Bullet }, { Text: " " }])) Paragraphs.Add([]);
    }

    private void AddWords(string text, HtmlStyle style)
    {
        var line = Paragraphs[^1];
        foreach (var word in Words().Matches(Spaces().Replace(text, " ")).Select(match => match.Value))
        {
            if (!_styles.Spend(WordCost)) IsSupported = false;
            if (!IsSupported) return;
            if (word != " " || line is not ([] or [.., { Text: " " }])) line.Add(new(word, style));
        }
    }

    [GeneratedRegex(@"[ \t\r\n]+")]
    private static partial Regex Spaces();

    // A line can end after a space, a hyphen, or a character of Chinese or Japanese.
    [GeneratedRegex(@" |[^ \u3000-\u9FFF-]*[\u3000-\u9FFF-]|[^ ]+")]
    private static partial Regex Words();
}
