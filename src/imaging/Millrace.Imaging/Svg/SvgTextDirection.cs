using System.Text;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Keeps the order of words across spans. librsvg places spans in the declared direction, whatever their script.
/// </summary>
internal static class SvgTextDirection
{
    /// <summary>Returns false if words would be in the wrong order.</summary>
    public static bool TryApply(SvgElement text, string content, SvgStyles styles)
    {
        if (text.Children is [string]) return true;
        var isRightToLeft = styles.Inherit(text, "direction") == "rtl";
        bool IsOpposite(Rune letter) => Scripts.IsRightToLeft(letter) != isRightToLeft;
        if (!GetLetters(content).Any(IsOpposite)) return true;
        var isWrong = SvgRun.FindChunks(text, styles).Exists(chunk =>
        {
            var words = chunk.Select(run => GetLetters(run.Text).ToList()).Where(letters => letters.Count > 0).ToList();
            return words.Zip(words.Skip(1)).Any(pair => IsOpposite(pair.First[^1]) && IsOpposite(pair.Second[0]));
        });
        if (!isWrong) return true;
        if (!GetLetters(content).All(IsOpposite)) return false;
        foreach (var element in text.Flatten()) Mirror(element, isRightToLeft ? "ltr" : "rtl", styles);
        return true;
    }

    public static bool IsMixed(string content) => GetLetters(content).DistinctBy(Scripts.IsRightToLeft).Count() > 1;

    private static IEnumerable<Rune> GetLetters(string text) => text.EnumerateRunes().Where(Rune.IsLetter);

    // The anchor is mirrored too, so that the text stays in its place.
    private static void Mirror(SvgElement element, string direction, SvgStyles styles)
    {
        var anchor = styles.Inherit(element, "text-anchor");
        element.Override("direction", direction);
        element.Override("text-anchor", anchor switch { "middle" => "middle", "end" => "start", _ => "end" });
    }
}
