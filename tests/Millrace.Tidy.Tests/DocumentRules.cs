using System.Text.RegularExpressions;

namespace Millrace.Tidy.Tests;

/// <summary>Rules for Markdown files.</summary>
internal static partial class DocumentRules
{
    /// <summary>Finds decision records that are not named after a topic, without a date.</summary>
    public static IEnumerable<Finding> RecordName(string path) =>
        path.StartsWith("docs/decisions/", StringComparison.Ordinal) && !RecordPattern().IsMatch(path)
            ? [new(path, 1, "Name a decision record topic-name.md, in lowercase and without a date.")]
            : [];

    /// <summary>Finds relative links to missing files or directories. Links inside code are ignored.</summary>
    /// <param name="exists">Determines whether a path, relative to the repository root, exists.</param>
    public static IEnumerable<Finding> Links(TextFile file, Func<string, bool> exists) =>
        from line in OutsideFences(file.Lines)
        from Match link in LinkPattern().Matches(InlineCode().Replace(line.Text, ""))
        let target = Resolve(file.Folder, link.Groups[1].Value)
        where target is not null && !exists(target)
        select file.At(line.Number, $"{link.Groups[1].Value} does not exist. Correct the link or add the file.");

    /// <summary>Finds links to headings that do not exist in the target Markdown file.</summary>
    /// <param name="all">All Markdown files in the repository.</param>
    public static IEnumerable<Finding> Anchors(TextFile file, IReadOnlyCollection<TextFile> all) =>
        from line in OutsideFences(file.Lines)
        from Match link in LinkPattern().Matches(InlineCode().Replace(line.Text, ""))
        let text = link.Groups[1].Value
        where text.Contains('#', StringComparison.Ordinal) && !Scheme().IsMatch(text)
        let path = text[0] == '#' ? file.Path : Resolve(file.Folder, text)
        let target = all.FirstOrDefault(each => each.Path == path)
        where target is not null && !GetAnchors(target).Contains(text.Split('#')[1])
        select file.At(line.Number, $"The heading in {text} does not exist. Correct the link.");

    // Follows GitHub's rules: convert to lowercase, remove punctuation, and replace spaces with hyphens.
    private static IEnumerable<string> GetAnchors(TextFile file) => OutsideFences(file.Lines)
        .Where(line => line.Text.StartsWith('#'))
        .Select(
            line => Punctuation().Replace(line.Text.TrimStart('#').Trim().ToLowerInvariant(), "").Replace(' ', '-'));

    private static IEnumerable<(int Number, string Text)> OutsideFences(IReadOnlyList<string> lines)
    {
        var fenced = false;
        for (var i = 0; i < lines.Count; i++)
        {
            var isFence = lines[i].TrimStart().StartsWith("```", StringComparison.Ordinal);
            if (isFence) fenced = !fenced;
            else if (!fenced) yield return (i + 1, lines[i]);
        }
    }

    /// <summary>Returns a link's target relative to the root, or null for an external or same-page link.</summary>
    private static string? Resolve(string folder, string link)
    {
        var path = Uri.UnescapeDataString(link.Split('#', '?')[0]);
        if (path.Length == 0 || Scheme().IsMatch(link)) return null;
        var full = Path.GetFullPath(path.StartsWith('/') ? path : $"/{folder}/{path}");
        return full.TrimStart('/');
    }

    [GeneratedRegex(@"^docs/decisions/(README|[a-z][a-z0-9]*(-[a-z][a-z0-9]*)*)\.md$")]
    private static partial Regex RecordPattern();

    [GeneratedRegex(@"\]\(<?([^)\s>]+)>?(?:\s+""[^""]*"")?\)")]
    private static partial Regex LinkPattern();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();

    [GeneratedRegex("`[^`]*`")]
    private static partial Regex InlineCode();

    [GeneratedRegex("^([a-zA-Z][a-zA-Z0-9+.-]*:|//)")]
    private static partial Regex Scheme();
}
