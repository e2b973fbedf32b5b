namespace Millrace.Tidy.Tests;

public sealed class FolderRulesTests
{
    [Fact]
    public void Cycles_WithTwoNamespaces_ReportsBothDirectives()
    {
        TextFile[] files = [File("A", "System", "P.B"), File("B", "P.A")];

        var found = FolderRules.Cycles(files).ToList();

        Assert.Equal(["src/P/A.cs:2", "src/P/B.cs:1"], found.Select(finding => $"{finding.Path}:{finding.Line}"));
    }

    [Fact]
    public void Cycles_WithThreeNamespaces_ReportsEachDirective()
    {
        TextFile[] files = [File("A", "P.B"), File("B", "P.C"), File("C", "static P.A.Type"), File("D", "P.A")];

        Assert.Equal(3, FolderRules.Cycles(files).Count());
    }

    [Theory]
    [InlineData("")]
    [InlineData("Outer.")]
    public void Cycles_ThroughDifferentSubdirectories_ReportsBothDirectives(string parent)
    {
        TextFile[] files =
            [File($"{parent}A", $"P.{parent}B.X"), File($"{parent}B.X"), File($"{parent}B.Y", $"P.{parent}A")];

        var found = FolderRules.Cycles(files).Select(finding => finding.Path);

        Assert.Equal([$"src/P/{parent}A.cs", $"src/P/{parent}B.Y.cs"], found);
    }

    [Fact]
    public void Cycles_WithAcyclicDependencies_FindsNothing()
    {
        TextFile[] files = [File("A", "P.B", "P.C", "P.A"), File("B", "P.C", "Other.A"), File("C", "System")];

        Assert.Empty(FolderRules.Cycles(files));
    }

    private static TextFile File(string folder, params string[] used) => new($"src/P/{folder}.cs",
        string.Concat(used.Select(name => $"using {name};\n")) + $"namespace P.{folder};\nclass Type;\n");
}
