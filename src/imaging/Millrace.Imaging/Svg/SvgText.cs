using System.Text;
using System.Text.RegularExpressions;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Svg;

/// <summary>Rewrites text so that librsvg shows the same words as a browser.</summary>
internal sealed partial class SvgText(SvgDocument document, SvgStyles styles, SvgFeatures features, ISvgFonts fonts)
{
    private const float SmallSize = 0.65f;

    // Each message about a missing letter has its own check of whether the letter is visible.
    private const int ReasonsMax = 4;

    private readonly List<string> _reasons = [];
    private readonly SvgEmojis _emojis = new(document, styles, fonts);

    public void Apply(List<SvgElement> elements)
    {
        var all = new StringBuilder();
        elements.ForEach(ApplyLanguage);
        foreach (var text in elements.Where(each => each.Name == "text")) all.Append(Rewrite(text));
        if (Scripts.GetImpliedLanguage(all.ToString()) is { } language)
            document.Root.Attributes.TryAdd("xml:lang", language);
    }

    // librsvg reads only xml:lang, and ignores the name of a locale such as ja_JP.
    private static void ApplyLanguage(SvgElement element)
    {
        var language = element.Attributes.GetValueOrDefault("xml:lang") ?? element.Get("lang");
        if (language.Length > 0) element.Attributes["xml:lang"] = language.Replace('_', '-');
    }

    // Returns the characters.
    private string Rewrite(SvgElement text)
    {
        var runs = SvgRun.FindAll(text, styles);
        ApplyWhiteSpace(text, runs);
        if (features.Uses("text-transform")) ApplyCase(runs);
        var content = string.Concat(runs.Select(run => run.Text));
        foreach (var own in runs.GroupBy(run => run.Parent, run => run.Text)) CheckFont(own.Key, string.Concat(own));
        if (!SvgTextPositions.TryApply(text, content, styles)) document.Warnings |= ImageWarnings.SvgTextPosition;
        var emojis = _emojis.Separate(text, content);
        if (!SvgTextDirection.TryApply(text, content, styles))
            document.AddWrong(text, SvgGap.Direction, ImageWarnings.SvgTextPosition);
        if (features.Uses("text-decoration", "text-decoration-line")) text.Flatten().ForEach(Decorate);
        if (features.Uses("font-variant-position")) ApplyVariantPosition(text);
        if (emojis.Count > 0) _emojis.Draw(text, emojis);
        return content;
    }

    private void CheckFont(SvgElement element, string content)
    {
        if (fonts.FindMissing(content) is { } reason)
        {
            if (_reasons.Count < ReasonsMax) _reasons.Add(reason);
            document.AddWrong(element, _reasons[^1], ImageWarnings.SvgFont);
        }
        if (!content.EnumerateRunes().Any(Scripts.IsEastAsian)) return;
        var families = styles.GetFont(element).Families;
        var fallback = Serif().IsMatch(families) ? Scripts.EastAsianSerif : Scripts.EastAsianSans;
        element.Override("font-family", $"{families},{fallback}");
    }

    // librsvg deletes line breaks and the spaces at the ends of each span, which joins words and numbers.
    private void ApplyWhiteSpace(SvgElement text, List<SvgRun> runs)
    {
        var followsSpace = true;
        foreach (var run in runs)
        {
            var spaced = OtherSpace().Replace(run.Text, " ");
            var collapsed = followsSpace ? spaced.TrimStart(' ') : spaced;
            run.Text = KeepsSpaces(run.Parent) ? spaced : Spaces().Replace(collapsed, " ");
            if (run.Text.Length > 0) followsSpace = run.Text[^1] == ' ' && !KeepsSpaces(run.Parent);
        }
        if (followsSpace && runs.FindLast(run => run.Text.Length > 0) is { } last) last.Text = last.Text[..^1];
        foreach (var element in text.Flatten()) element.Attributes["xml:space"] = "preserve";
    }

    // The text element does not inherit this property.
    private bool KeepsSpaces(SvgElement element)
    {
        var style = features.Uses("white-space") ? styles.Find(element, "white-space") : null;
        if (style is not null) return style is "pre" or "pre-wrap" or "break-spaces";
        if (element.Attributes.TryGetValue("xml:space", out var mode)) return mode == "preserve";
        return element.Name != "text" && KeepsSpaces(element.Parent!);
    }

    private void ApplyCase(List<SvgRun> runs)
    {
        var previous = " ";
        foreach (var run in runs.Where(each => each.Text.Length > 0))
        {
            run.Text = styles.Inherit(run.Parent, "text-transform") switch
            {
                "uppercase" => run.Text.ToUpperInvariant().Replace("ß", "SS", StringComparison.Ordinal),
                "lowercase" => run.Text.ToLowerInvariant(),
                "capitalize" => Initial().Replace(previous + run.Text, match => match.Value.ToUpperInvariant())[1..],
                _ => run.Text,
            };
            previous = run.Text[^1..];
        }
    }

    // In librsvg, a line does not extend to the content of child elements.
    private void Decorate(SvgElement span)
    {
        HashSet<string> lines = [];
        for (var element = span; element is not null && styles.Spend(1); element = element.Parent)
            lines.UnionWith(styles.Find(element, "text-decoration")?.Split(' ') ?? []);
        lines.Remove("none");
        if (lines.Count > 0) span.Override("text-decoration", string.Join(' ', lines));
    }

    // An exponent or an index must not become a further digit.
    private void ApplyVariantPosition(SvgElement text)
    {
        foreach (var element in text.Flatten())
        {
            var position = styles.Find(element, "font-variant-position");
            if (position is not ("sub" or "super")) continue;
            element.Override("font-size", FormattableString.Invariant($"{SmallSize * styles.GetFontSize(element)}px"));
            element.Override("baseline-shift", position == "sub" ? "-0.2em" : "0.45em");
        }
    }

    [GeneratedRegex(@"[\t\r\n]")]
    private static partial Regex OtherSpace();

    [GeneratedRegex("(?<!sans-)serif|times|mincho|song", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Serif();

    [GeneratedRegex(" {2,}")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"(?<![\w'’])\p{Ll}")]
    private static partial Regex Initial();
}
