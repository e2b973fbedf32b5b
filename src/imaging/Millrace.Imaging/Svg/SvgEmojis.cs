using System.Globalization;
using System.Numerics;
using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Svg.Css;
using Millrace.Imaging.Text;
using static System.FormattableString;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Keeps the colors of emoji, of which librsvg draws only an outline. Each emoji is hidden, and a picture takes its
/// place. To find that place, the runs are measured and positioned as librsvg does it.
/// </summary>
internal sealed class SvgEmojis(SvgDocument document, SvgStyles styles, ISvgFonts fonts)
{
    /// <summary>The cost of measuring or drawing a short text, in the units of the budget.</summary>
    public const int FontCost = 2_000;

    private static readonly string[] Effects = ["opacity", "display", "clip-path", "mask", "filter"];

    // The reference to the picture of each character, or null if it has no colors.
    private readonly Dictionary<string, string?> _pictures = [];
    private ILookup<string, SvgElement>? _users;
    private bool? _hasKnownPaints;

    /// <summary>Moves each emoji into a span of its own. Returns the spans and their pictures.</summary>
    public Dictionary<SvgElement, string> Separate(SvgElement text, string content)
    {
        Dictionary<SvgElement, string> spans = [];
        if (Ascii.IsValid(content) || !Split(content).Any(each => FindPicture(each) is not null)) return spans;
        var runs = SvgRun.FindAll(text, styles);
        if (!CanPlace(text, content) || !styles.Spend((long)FontCost * (runs.Count + content.Length / 4)))
        {
            if (HasNoPaint(text)) document.Warnings |= ImageWarnings.SvgFont;
            else document.AddWrong(text, SvgGap.Emoji, ImageWarnings.SvgFont);
            return spans;
        }
        foreach (var run in runs.Where(run => Split(run.Text).Any(each => FindPicture(each) is not null)))
            Separate(run, spans);
        return spans;
    }

    /// <summary>Adds the pictures after the text, and hides the spans.</summary>
    public void Draw(SvgElement text, Dictionary<SvgElement, string> spans)
    {
        var layer = AddLayer(text);
        var pen = Vector2.Zero;
        foreach (var chunk in SvgRun.FindChunks(text, styles))
        {
            foreach (var (run, center) in Place(chunk, ref pen))
            {
                if (!spans.TryGetValue(run.Parent, out var picture)) continue;
                if (styles.Inherit(run.Parent, "visibility") is "hidden" or "collapse") continue;
                var size = styles.GetFontSize(run.Parent);
                var y = center.Y + (size * GetHeightOfCenter(run.Parent));
                var transform = Invariant($"translate({center.X} {y}) scale({size})");
                layer.Append("use", ("href", picture), ("transform", transform))
                    .Override("opacity", Invariant($"{GetOpacity(run.Parent)}"));
            }
        }
        foreach (var span in spans.Keys) span.Override("visibility", "hidden");
    }

    private static IEnumerable<string> Split(string text)
    {
        for (var characters = StringInfo.GetTextElementEnumerator(text); characters.MoveNext();)
            yield return characters.GetTextElement();
    }

    private static bool MayBeEmoji(Rune rune) =>
        rune.Value is 0xFE0F or 0x20E3 or (>= 0x2300 and <= 0x2BFF) or (>= 0x1F000 and <= 0x1FAFF);

    private bool CanPlace(SvgElement text, string content) => text.Parent?.Name != "clipPath"
        && !(SvgTextDirection.IsMixed(content) && InterruptsOppositePhrase(text, content))
        && styles.Inherit(text, "writing-mode") is null or ['h' or 'l' or 'r', ..]
        && (_hasKnownPaints ??= HasKnownPaints());

    // A clipping path has no colors to lose, and neither has a definition that is used only without a paint.
    private bool HasNoPaint(SvgElement text) => text.Parent?.Name == "clipPath"
        || (text is { Parent.Name: "defs", Children: [string] }
            && (styles.Find(text, "fill") ?? styles.Find(text, "stroke")) is null
            && FindUsers(text).All(use => GetAlpha(use) == 0));

    private IEnumerable<SvgElement> FindUsers(SvgElement text)
    {
        _users ??= document.Root.Flatten().Where(each => each.Name == "use").ToLookup(each => each.Reference);
        return _users["#" + text.Get("id")];
    }

    // A span for the emoji would change the order of the words, numbers and brackets around it.
    private bool InterruptsOppositePhrase(SvgElement text, string content)
    {
        var isRightToLeft = styles.Inherit(text, "direction") == "rtl";
        var (isOpposite, isInterrupted) = (false, false);
        foreach (var character in Split(content))
        {
            var first = Rune.GetRuneAt(character, 0);
            if (FindPicture(character) is not null) isInterrupted = isOpposite;
            else if (Rune.IsLetter(first)) isOpposite = Scripts.IsRightToLeft(first) != isRightToLeft;
            isInterrupted &= isOpposite;
            if (isInterrupted && (Rune.IsLetterOrDigit(first) || character is ")" or "]" or "}")) return true;
        }
        return false;
    }

    // Only librsvg knows the paint that a text gets from a use element or through an unsupported selector.
    private bool HasKnownPaints()
    {
        if (!styles.IsExact(each => each.Name is "fill" or "fill-opacity" && SvgVisibility.Hides(each))) return false;
        var elements = document.Root.Flatten();
        var ofText = elements.Where(each => each.Name == "text").SelectMany(GetAncestry)
            .Select(each => "#" + each.Get("id")).ToHashSet();
        return !elements.Exists(each => ofText.Contains(each.Reference) && GetAlpha(each, "fill", "black") == 0);
    }

    private static IEnumerable<SvgElement> GetAncestry(SvgElement element)
    {
        for (var ancestor = element; ancestor is not null; ancestor = ancestor.Parent) yield return ancestor;
    }

    // An emoji keeps its colors, but is only as opaque as the paint of its text.
    private float GetOpacity(SvgElement span)
    {
        var opacity = GetAlpha(span);
        for (var element = span; element.Name != "text"; element = element.Parent!)
            opacity *= CssColors.ParseOpacity(styles.Find(element, "opacity"));
        return opacity;
    }

    private float GetAlpha(SvgElement element) =>
        Math.Max(GetAlpha(element, "fill", "black"), GetAlpha(element, "stroke", "none"));

    private float GetAlpha(SvgElement element, string paint, string initial)
    {
        var color = styles.Inherit(element, paint) ?? initial;
        if (color.Equals("currentColor", StringComparison.OrdinalIgnoreCase))
            color = styles.Inherit(element, "color") ?? "black";
        return CssColors.GetAlpha(color) * CssColors.ParseOpacity(styles.Inherit(element, paint + "-opacity"));
    }

    private string? FindPicture(string character)
    {
        if (!character.EnumerateRunes().Any(MayBeEmoji)) return null;
        if (_pictures.TryGetValue(character, out var known)) return known;
        if (!styles.Spend(10 * FontCost) || fonts.DrawEmoji(character) is not var (png, width, height))
            return _pictures[character] = null;
        var image = document.Define("image");
        (image.Attributes["x"], image.Attributes["width"]) = (Invariant($"{-width / 2}"), Invariant($"{width}"));
        (image.Attributes["y"], image.Attributes["height"]) = (Invariant($"{-height / 2}"), Invariant($"{height}"));
        image.Attributes["href"] = DataUrl.Encode(png, ImageFormat.Png);
        return _pictures[character] = document.Refer(image);
    }

    private void Separate(SvgRun run, Dictionary<SvgElement, string> spans)
    {
        var (characters, pending) = (Split(run.Text), new StringBuilder());
        var holder = SvgElement.CreateSpan(run.Parent);
        run.Parent.Children[run.Index] = holder;
        foreach (var character in characters)
        {
            if (FindPicture(character) is not { } picture)
            {
                pending.Append(character);
                continue;
            }
            holder.Children.Add(pending.ToString());
            pending.Clear();
            var span = holder.AppendSpan();
            span.Children.Add(character);
            spans[span] = picture;
        }
        holder.Children.Add(pending.ToString());
    }

    // Returns the middle of each run on the baseline, and advances the pen.
    private List<(SvgRun Run, Vector2 Center)> Place(List<SvgRun> chunk, ref Vector2 pen)
    {
        var first = chunk[0];
        var owner = first.FindPositioned("x") ?? first.FindPositioned("y") ?? first.Parent;
        var viewport = styles.GetViewport(owner);
        pen = new(Read(first, "x", viewport.X) ?? pen.X, Read(first, "y", viewport.Y) ?? pen.Y);
        Vector2 Shift(SvgRun run) => new(Read(run, "dx", viewport.X) ?? 0, Read(run, "dy", viewport.Y) ?? 0);

        var sign = GetOverridden(owner, "direction") == "rtl" ? -1 : 1;
        var widths = chunk.ConvertAll(run => sign * GetWidth(run));
        var total = widths.Sum() + chunk.Skip(1).Sum(run => Shift(run).X);
        pen.X -= GetOverridden(owner, "text-anchor") switch { "middle" => total / 2, "end" => total, _ => 0 };
        List<(SvgRun, Vector2)> centers = [];
        foreach (var (run, width) in chunk.Zip(widths))
        {
            pen += Shift(run);
            centers.Add((run, pen with { X = pen.X + (width / 2) }));
            pen.X += width;
        }
        return centers;
    }

    private string? GetOverridden(SvgElement element, string name) =>
        element.FindOverride(name) ?? styles.Inherit(element, name);

    private float? Read(SvgRun run, string name, float whole) =>
        run.FindPositioned(name) is { } element && styles.GetLength(element, element.Get(name), whole) is var length
        && float.IsFinite(length) ? length : null;

    private float GetWidth(SvgRun run)
    {
        var spacing = styles.GetLength(run.Parent, styles.Inherit(run.Parent, "letter-spacing") ?? "", 0);
        var gaps = float.IsFinite(spacing) ? spacing * (Split(run.Text).Count() - 1) : 0;
        var font = styles.GetFont(run.Parent);
        return gaps + ((float)fonts.Measure(run.Text, font) * styles.GetFontSize(run.Parent));
    }

    // The distance of an emoji's center below the text's position, in multiples of the font size.
    private float GetHeightOfCenter(SvgElement span) =>
        (styles.Inherit(span, "alignment-baseline") ?? styles.Inherit(span, "dominant-baseline")) switch
        {
            "central" or "mathematical" => 0,
            "middle" => -0.07f,
            "hanging" => 0.4f,
            "text-before-edge" or "before-edge" => 0.59f,
            "text-after-edge" or "after-edge" or "ideographic" => -0.58f,
            _ => -0.34f,
        };

    // Returns a group that has the transform and the effects of the text, and is drawn whenever the text is.
    private SvgElement AddLayer(SvgElement text)
    {
        var parent = text.Parent!;
        var layer = new SvgElement("g", parent);
        layer.Attributes["transform"] = text.Get("transform");
        foreach (var name in Effects)
        {
            if ((text.FindOverride(name) ?? styles.Find(text, name)) is { } value) layer.Override(name, value);
        }
        styles.Spend(parent.Children.Count);
        var index = parent.Children.IndexOf(text);
        var users = FindUsers(text).ToList();
        if (parent.Name != "switch" && users.Count == 0)
        {
            parent.Children.Insert(index + 1, layer);
            return layer;
        }
        var both = new SvgElement("g", parent);
        if (text.Attributes.TryGetValue("requiredExtensions", out var extensions))
            both.Attributes["requiredExtensions"] = extensions;
        both.Children.AddRange([text, layer]);
        parent.Children[index] = both;
        foreach (var use in users) use.Attributes["href"] = document.Refer(both);
        return layer;
    }
}
