using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Reference.Tests.Examples;

namespace Millrace.Reference.Tests.Pages;

/// <summary>Formats the elements that the pages share.</summary>
internal static partial class Markdown
{
    /// <summary>Escapes the characters in plain text that Markdown would interpret.</summary>
    public static string Escape(string text) => SpecialCharacter().Replace(text, @"\$0");

    public static string CodeList(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"`{name}`"));

    /// <summary>Formats links to the headings with the given names.</summary>
    public static string Index(IEnumerable<string> names) =>
        string.Join(" ·\n", names.Select(name => $"[`{name}`](#{name})"));

    /// <summary>Joins blocks with blank lines, and omits empty blocks.</summary>
    public static string Blocks(params IEnumerable<string> blocks) =>
        string.Join("\n\n", blocks.Where(block => block.Length > 0));

    /// <summary>Formats a list of labeled values, and omits empty values.</summary>
    public static string Facts(params (string Label, string Value)[] facts) => string.Join(
        '\n', facts.Where(fact => fact.Value.Length > 0).Select(fact => $"- **{fact.Label}:** {fact.Value}"));

    /// <summary>Formats a table, or returns an empty string if there are no rows.</summary>
    public static string Table(string[] headers, IEnumerable<string[]> rows)
    {
        var lines = rows.Select(FormatRow).ToList();
        return lines.Count == 0
            ? ""
            : string.Join('\n', [FormatRow(headers), string.Concat(headers.Select(_ => "|---")) + "|", .. lines]);
    }

    public static string ExampleTable(IEnumerable<Example> examples) =>
        Table(["Example", "Result"], examples.Select(example => new[] { Describe(example), ShowImage(example) }));

    private static string Describe(Example example)
    {
        var source = example.Source == ExampleSources.Photo ? "" : $"Source: `{example.Source}`";
        return string.Join("<br>", new[] { $"`{example.Text}`", example.Note, source }.Where(part => part.Length > 0));
    }

    private static string ShowImage(Example example)
    {
        var file = ExampleImages.Find(example)
            ?? throw new FileNotFoundException($"The example {example.Text} has no image. Run ./dev reference.");
        using var frames = new MagickImageCollection();
        frames.Ping(file);
        var animation = frames.Count > 1 ? $", {frames.Count} frames" : "";
        return $"![Result of {example.Text}](images/{file.Name})<br>"
            + $"{frames[0].Width}×{frames[0].Height}{animation}, {file.Length / 1000.0:0.0} KB";
    }

    private static string FormatRow(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", @"\|", StringComparison.Ordinal)))} |";

    [GeneratedRegex(@"[*<\\]")]
    private static partial Regex SpecialCharacter();
}
