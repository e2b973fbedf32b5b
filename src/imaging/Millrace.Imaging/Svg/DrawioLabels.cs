using System.Text.RegularExpressions;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Svg.Css;
using Millrace.Imaging.Text;
using static System.FormattableString;

namespace Millrace.Imaging.Svg;

/// <summary>
/// draw.io exports a label as HTML, with a fallback that it shortens to one line and strips of its markup, even of
/// the color that makes it legible. This class writes the whole label into the fallback.
/// </summary>
internal sealed partial class DrawioLabels(SvgDocument document, SvgStyles styles, ISvgFonts fonts)
{
    private const float LineHeight = 1.2f;
    private const float Ascent = 0.95f;

    // The gap between the top of a line and the background of some of its words.
    private const float Leading = 0.08f;

    private SvgCascade? _rules;

    public void Apply(SvgElement foreignObject)
    {
        if (foreignObject is not { Html: { } html, Parent: { Name: "switch" } choices }) return;
        if (!foreignObject.ShowsHtml || !SvgFeatures.IsDrawnByBrowsers(foreignObject)) return;
        if (choices.Children.FindLast(each => each is SvgElement) is not SvgElement { Name: "text" } fallback) return;
        var label = new HtmlLabel(html, styles, _rules ??= styles.Select(_ => true), styles.GetFontSize(fallback));
        if (!TryApply(label, foreignObject, fallback))
            document.AddWrong(fallback, SvgGap.Label, ImageWarnings.SvgForeignObject);
    }

    // Returns false if the fallback says something else than the label.
    private bool TryApply(HtmlLabel label, SvgElement foreignObject, SvgElement fallback)
    {
        if (!label.IsSupported) return false;
        var isFaithful = label.IsPlain && SplitWords(label.Text).SequenceEqual(SplitWords(GetText(fallback)));
        var hasMarkup = label.HasBackground || foreignObject.Html!.Flatten().Count > 1 + HtmlLabel.FrameDepth;
        if (isFaithful && !hasMarkup) return true;
        if (label.HasTable || FindBox(label, foreignObject) is not { } box) return isFaithful;
        var lines = label.Paragraphs.SelectMany(words => Wrap(words, box.Width)).ToList();
        if (styles.Budget < 0 || !lines.TrueForAll(CanPlaceBackgrounds)) return isFaithful;
        WriteLines(lines, box, fallback);
        return true;
    }

    private static string[] SplitWords(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private string GetText(SvgElement text) =>
        string.Join(' ', SvgRun.FindChunks(text, styles).Select(chunk => string.Concat(chunk.Select(run => run.Text))));

    private static float GetPixels(Dictionary<string, string> style, string name) =>
        SvgStyles.ParseLength(style.GetValueOrDefault(name, ""), float.NaN, float.NaN);

    // The outermost element is a line across the label, to which the text is aligned vertically. In the files of old
    // versions, it is a block at the origin.
    private static Box? FindBox(HtmlLabel label, SvgElement foreignObject)
    {
        if (label.Frames is not [var frame, ..] || foreignObject.Parent!.Children.OfType<SvgElement>().Count() > 2)
            return null;
        var heightMax = label.Frames.Select(GetHeightMax).FirstOrDefault(float.IsFinite, float.MaxValue);
        var (width, y) = (GetPixels(frame, "width"), GetPixels(frame, "padding-top"));
        if (float.IsFinite(width + y) && frame.TryGetValue("align-items", out var alignment))
            return new(width, y, alignment.Split(' ')[^1], heightMax);
        var isOld = frame.GetValueOrDefault("display") == "inline-block" && foreignObject.Get("y") == "";
        return isOld ? new(width, 0, "flex-start", heightMax) : null;
    }

    private static float GetHeightMax(Dictionary<string, string> frame) =>
        GetPixels(frame, frame.ContainsKey("overflow") && !frame.ContainsKey("max-height") ? "height" : "max-height");

    private List<List<HtmlWord>> Wrap(List<HtmlWord> words, float widthMax)
    {
        List<List<HtmlWord>> lines = [[]];
        var used = 0f;
        foreach (var word in words)
        {
            var width = word.Style.Find("white-space") == "nowrap" ? 0 : Measure(word);
            var mayBreak = word.Text != " " && lines[^1] is [.., var last] && BreakAfter().IsMatch(last.Text);
            if (mayBreak && used + width > widthMax)
            {
                lines.Add([]);
                used = 0;
            }
            lines[^1].Add(word);
            used += width;
        }
        return lines;
    }

    private float Measure(HtmlWord word) =>
        styles.Spend(SvgEmojis.FontCost) ? word.Style.Size * (float)fonts.Measure(word.Text, word.Style.Font) : 0;

    // Backgrounds are placed from left to right.
    private static bool CanPlaceBackgrounds(List<HtmlWord> line) =>
        line.DistinctBy(word => word.Style.Backgrounds).Count() <= 1
        || !line.Exists(word => word.Text.EnumerateRunes().Any(Scripts.IsRightToLeft));

    // Lines beyond the greatest height are hidden.
    private void WriteLines(List<List<HtmlWord>> lines, Box box, SvgElement fallback)
    {
        var sizes = lines.ConvertAll(line => line.Max(word => (float?)word.Style.Size) ?? styles.GetFontSize(fallback));
        var height = Math.Min(box.HeightMax, sizes.Sum() * LineHeight);
        var y = box.Y - box.Alignment switch { "center" => height / 2, "flex-end" => height, _ => 0 };
        var bottom = y + height;
        var backgrounds = new SvgElement("g", fallback.Parent);
        fallback.Children.Clear();
        foreach (var (line, size) in lines.Zip(sizes))
        {
            if (y + (size / 2) > bottom) break;
            var runs = JoinRuns(line);
            Write(runs, fallback.Append("tspan", ("x", fallback.Get("x")), ("y", Invariant($"{y + (size * Ascent)}"))));
            if (runs.Exists(run => run.Style.Backgrounds.Length > 0)) Paint(runs, y, size, fallback, backgrounds);
            y += size * LineHeight;
        }
        if (backgrounds.Children.Count == 0) return;
        // A switch would draw only its first child.
        fallback.Parent!.Name = "g";
        fallback.Parent.Children.Insert(0, backgrounds);
    }

    private static List<HtmlWord> JoinRuns(List<HtmlWord> line)
    {
        if (line is [.., { Text: " " }]) line.RemoveAt(line.Count - 1);
        List<HtmlWord> runs = [];
        for (var (start, end) = (0, 0); start < line.Count; start = end)
        {
            var style = line[start].Style;
            while (end < line.Count && line[end].Style == style) end++;
            runs.Add(new(string.Concat(line[start..end].Select(word => word.Text)), style));
        }
        return runs;
    }

    private static void Write(List<HtmlWord> runs, SvgElement line)
    {
        foreach (var run in runs)
        {
            var span = line.Append("tspan");
            span.AddStyle(run.Style.ToSvg());
            span.Children.Add(run.Text);
        }
    }

    private void Paint(List<HtmlWord> runs, float y, float size, SvgElement fallback, SvgElement layer)
    {
        var widths = runs.ConvertAll(Measure);
        var share = styles.Inherit(fallback, "text-anchor") switch { "middle" => 0.5f, "end" => 1, _ => 0 };
        var x = styles.GetLength(fallback, fallback.Attributes.GetValueOrDefault("x", "0"), 0) - (share * widths.Sum());
        var ofLine = runs[0].Style.Backgrounds.Intersect(runs[^1].Style.Backgrounds).ToList();
        foreach (var (run, width) in runs.Zip(widths))
        {
            foreach (var color in run.Style.Backgrounds)
            {
                // The background of a whole line touches that of the next.
                var top = ofLine.Contains(color) ? y : y + (size * Leading);
                var outline = Invariant($"M{x} {top}h{width}V{y + (size * LineHeight)}H{x}z");
                // The first fill remains if the color is invalid.
                CssDeclaration[] paint = [new("stroke", "none"), new("fill", "none"), new("fill", color)];
                layer.Append("path", ("d", outline)).AddStyle(run.Style.ToSvg().Concat(paint));
            }
            x += width;
        }
    }

    [GeneratedRegex(@"[ \u3000-\u9FFF-]$")]
    private static partial Regex BreakAfter();

    /// <param name="Width">The width at which lines wrap, or NaN if they do not.</param>
    /// <param name="Alignment">The value of <c>align-items</c>, which says where the lines are relative to Y.</param>
    private sealed record Box(float Width, float Y, string Alignment, float HeightMax);
}
