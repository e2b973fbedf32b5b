using Millrace.Drills.Running;

namespace Millrace.Drills.Reporting;

/// <summary>Updates the generated table of drills in docs/internals/drills.md.</summary>
internal static class Guarantees
{
    /// <summary>The marker that precedes the table.</summary>
    public const string Begin = "<!-- from here: ./dev drill --guarantees -->";

    /// <summary>The marker that follows the table.</summary>
    public const string End = "<!-- until here -->";

    /// <summary>Returns a Markdown table with each drill's guarantee.</summary>
    public static string CreateTable(IEnumerable<Drill> drills) => "| Drill | Guarantee |\n|---|---|\n"
        + string.Concat(drills.Select(drill => $"| `{drill.Name}` | {drill.Promise} |\n"));

    /// <summary>Replaces the text between the markers in a file.</summary>
    /// <exception cref="InvalidOperationException">The markers are missing, repeated or out of order.</exception>
    public static void Write(string path, string table) =>
        File.WriteAllText(path, Replaced(File.ReadAllText(path), table));

    /// <summary>Returns the text with the table between its markers.</summary>
    public static string Replaced(string text, string table)
    {
        var (begin, end) = (text.IndexOf(Begin, StringComparison.Ordinal), text.IndexOf(End, StringComparison.Ordinal));
        if (begin < 0 || end < begin || text.LastIndexOf(Begin, StringComparison.Ordinal) != begin)
            throw new InvalidOperationException($"The page must contain '{Begin}' once, followed by '{End}'.");
        return $"{text[..begin]}{Begin}\n\n{table}\n{text[end..]}";
    }
}
