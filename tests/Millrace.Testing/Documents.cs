namespace Millrace.Testing;

/// <summary>Reads the manual, for tests that compare it with the program. Page names are relative to docs/.</summary>
internal static class Documents
{
    /// <summary>Returns the table rows of a page whose first cell starts with inline code.</summary>
    public static IEnumerable<string> TableRows(string name) =>
        File.ReadLines(Path.Combine(TestFiles.Root, "docs", name))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal));

    /// <summary>Returns the fenced code blocks of a page that are in the given language.</summary>
    public static IEnumerable<string> Blocks(string name, string language) =>
        File.ReadAllText(Path.Combine(TestFiles.Root, "docs", name)).Split($"\n```{language}\n").Skip(1)
            .Select(text => text[..text.IndexOf("\n```", StringComparison.Ordinal)]);
}
