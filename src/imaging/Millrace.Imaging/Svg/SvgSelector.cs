using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// A CSS selector that consists of element names, classes, IDs, <c>:root</c>, and descendant and child combinators.
/// </summary>
internal sealed class SvgSelector
{
    private const int LengthMax = 512;
    private const string Child = ">";

    // The states of an interactive document, which never apply to an image.
    private static readonly string[] States = [":hover", ":focus", ":active", ":visited", ":target"];

    // Each step is either the parts of a compound selector, such as "rect" and ".a", or the child combinator.
    private readonly List<string>[] _steps;

    private SvgSelector(List<string>[] steps)
    {
        _steps = steps;
        Specificity = steps.SelectMany(parts => parts).Sum(GetWeight);
    }

    public int Specificity { get; }

    /// <summary>Returns whether a selector needs a state that an image never has, such as <c>:hover</c>.</summary>
    public static bool NeedsState(string text) => States.Any(state => text.Contains(state, StringComparison.Ordinal));

    /// <summary>Parses one selector of a list. Returns null if the selector uses any other syntax.</summary>
    public static SvgSelector? Parse(string text)
    {
        if (text.Length > LengthMax) return null;
        var words = text.Replace(Child, " > ", StringComparison.Ordinal)
            .Split(CssText.Whitespace, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0 || words[0] == Child || words[^1] == Child) return null;
        List<string>[] steps = [.. words.Select(SplitCompound)];
        return steps.SelectMany(parts => parts).All(IsSupported) ? new SvgSelector(steps) : null;
    }

    /// <summary>Returns whether an element matches. The result is false once the budget is exhausted.</summary>
    /// <param name="budget">The remaining work, because matching can backtrack.</param>
    public bool Matches(SvgElement element, ref long budget) => Matches(element, _steps.Length - 1, ref budget);

    private bool Matches(SvgElement element, int step, ref long budget)
    {
        budget -= _steps[step].Count * (1L + element.Get("class").Length);
        if (budget < 0 || !_steps[step].TrueForAll(part => MatchesPart(element, part))) return false;
        if (step == 0) return true;
        if (_steps[step - 1][0] == Child)
            return element.Parent is not null && Matches(element.Parent, step - 2, ref budget);
        for (var ancestor = element.Parent; ancestor is not null; ancestor = ancestor.Parent)
        {
            if (Matches(ancestor, step - 1, ref budget)) return true;
        }
        return false;
    }

    private static bool MatchesPart(SvgElement element, string part) => part[0] switch
    {
        '*' => true,
        '#' => part.AsSpan(1).SequenceEqual(element.Get("id")),
        '.' => HasClass(element.Get("class"), part.AsSpan(1)),
        ':' => part == ":root" && element.Parent is null,
        _ => part == element.Name,
    };

    private static bool HasClass(ReadOnlySpan<char> classes, ReadOnlySpan<char> name)
    {
        foreach (var range in classes.SplitAny(CssText.Whitespace))
        {
            if (classes[range].SequenceEqual(name)) return true;
        }
        return false;
    }

    private static List<string> SplitCompound(string word)
    {
        List<string> parts = [];
        var start = 0;
        for (var at = 1; at <= word.Length; at++)
        {
            if (at < word.Length && !".#:".Contains(word[at])) continue;
            parts.Add(word[start..at]);
            start = at;
        }
        return parts;
    }

    private static bool IsSupported(string part) =>
        part is Child or "*" or ":root" || States.Contains(part)
        || (part.TrimStart('.', '#') is { Length: > 0 } name && name.All(CssText.IsNameCharacter));

    private static int GetWeight(string part) => part[0] switch
    {
        '#' => 1 << 20,
        '.' or ':' => 1 << 10,
        '*' or '>' => 0,
        _ => 1,
    };
}
