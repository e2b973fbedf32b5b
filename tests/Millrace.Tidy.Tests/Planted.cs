namespace Millrace.Tidy.Tests;

/// <summary>Creates files with deliberate violations, to verify that each rule can fail.</summary>
internal static class Planted
{
    public static TextFile Code(string text, string path = "src/Millrace.Core/Images/Thing.cs") => new(path, text);

    public static TextFile Project(string name, params IEnumerable<string> items)
    {
        var lines = items.Select(item => $"    {item}\n");
        return new($"src/{name}/{name}.csproj",
            $"<Project Sdk=\"Microsoft.NET.Sdk\">\n  <ItemGroup>\n{string.Concat(lines)}  </ItemGroup>\n</Project>\n");
    }

    public static string Reference(string name, string more = "") =>
        $"<ProjectReference Include=\"..\\{name}\\{name}.csproj\" {more}/>";

    public static string Lines(int count, string line = "// .") => string.Concat(Enumerable.Repeat(line + "\n", count));

    /// <summary>Asserts that there is exactly one finding, on the given line and containing the given text.</summary>
    public static void AssertFound(IEnumerable<Finding> findings, int line, string advice = "")
    {
        var found = Assert.Single(findings);
        Assert.Equal(line, found.Line);
        Assert.Contains(advice, found.Advice, StringComparison.Ordinal);
    }
}
