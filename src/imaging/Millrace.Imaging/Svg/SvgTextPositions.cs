using System.Globalization;
using System.Text;
using Millrace.Imaging.Svg.Css;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Svg;

/// <summary>Gives each positioned character a span, because librsvg uses only the first item of a list.</summary>
internal sealed class SvgTextPositions
{
    private const int CostPerCharacter = 200;

    private static readonly string[] Names = ["x", "y", "dx", "dy"];

    // The unused positions of the enclosing elements, outermost first.
    private readonly List<(string Name, Queue<string> Values)> _lists = [];

    /// <summary>Returns false if the text has lists of positions that cannot be applied.</summary>
    public static bool TryApply(SvgElement text, string content, SvgStyles styles)
    {
        if (!text.Flatten().Exists(HasList)) return true;
        // Separate spans would break the joined letters and the order of right-to-left text.
        if (content.EnumerateRunes().Any(Scripts.IsRightToLeft)) return false;
        if (!styles.Spend((long)CostPerCharacter * content.Length)) return false;
        new SvgTextPositions().Visit(text, styles);
        return true;
    }

    private static bool HasList(SvgElement element) =>
        Array.Exists(Names, name => element.Get(name).AsSpan().Trim().ContainsAny(" ,\t\n"));

    private void Visit(SvgElement element, SvgStyles styles)
    {
        var outer = _lists.Count;
        foreach (var name in Names)
        {
            if (element.Attributes.Remove(name, out var list)) _lists.Add((name, new(CssText.SplitWords(list))));
        }
        var children = element.Children.ToList();
        element.Children.Clear();
        foreach (var child in children)
        {
            if (child is string run) Split(element, run);
            else element.Children.Add(child);
            if (child is SvgElement span && SvgRun.IsSpan(span) && styles.Find(span, "display") != "none")
                Visit(span, styles);
        }
        _lists.RemoveRange(outer, _lists.Count - outer);
    }

    private void Split(SvgElement parent, string run)
    {
        var (target, pending) = (parent, new StringBuilder());
        for (var characters = StringInfo.GetTextElementEnumerator(run); characters.MoveNext();)
        {
            var character = characters.GetTextElement();
            if (TakePositions(character) is { Count: > 0 } positions)
            {
                if (pending.Length > 0) target.Children.Add(pending.ToString());
                target = parent.AppendSpan([.. positions.Select(each => (each.Key, each.Value))]);
                pending.Clear();
            }
            pending.Append(character);
        }
        target.Children.Add(pending.ToString());
    }

    // A combining mark uses up a position, but stays with its letter.
    private Dictionary<string, string> TakePositions(string character)
    {
        Dictionary<string, string> positions = [];
        foreach (var (name, values) in _lists)
        {
            if (values.TryPeek(out var value)) positions[name] = value;
            foreach (var rune in character.EnumerateRunes()) values.TryDequeue(out _);
        }
        return positions;
    }
}
