namespace Millrace.Tidy.Tests;

/// <summary>
/// Checks the repository against <see cref="Conventions"/>. Each failure reports the file, the line and the fix.
/// </summary>
public sealed class TidyTests
{
    [Fact]
    public void Repository_ContainsProjectsCodeAndDocuments()
    {
        Assert.Contains(
            Repository.Projects, project => project.Path == "src/platform/Millrace.Core/Millrace.Core.csproj");
        Assert.Contains(Repository.Code, file => file.Name == "TidyTests.cs");
        Assert.NotEmpty(Repository.Documents);
    }

    [Fact]
    public void Projects_HaveOnlyAllowedDependencies() =>
        AssertNone(Repository.Projects.Where(IsProduct).SelectMany(ProjectRules.Dependencies));

    [Fact]
    public void Projects_UseOnlyAllowedPackages() =>
        AssertNone(Repository.Projects.Where(IsProduct).SelectMany(ProjectRules.Packages));

    [Fact]
    public void Tests_BelongToExactlyOneSuite()
    {
        var table = Repository.Read("tests/suites");
        AssertNone(SuiteRules.Table(table, Repository.Projects)
            .Concat(Repository.Code.SelectMany(file => SuiteRules.Tests(file, table, Repository.Projects))));
    }

    [Fact]
    public void Files_AreShort() => AssertNone(Repository.Code.SelectMany(SizeRules.FileLength));

    [Fact]
    public void Lines_AreShort() => AssertNone(Repository.Code.SelectMany(SizeRules.LineLength));

    [Fact]
    public void Methods_AreShort() => AssertNone(Repository.Code.SelectMany(SizeRules.MethodLength));

    [Fact]
    public void Files_AreNamedAfterTheirType() => AssertNone(Repository.Code.SelectMany(ShapeRules.TypePerFile));

    [Fact]
    public void Namespaces_MatchDirectories() =>
        AssertNone(Repository.Code.SelectMany(file => ShapeRules.NamespaceIsFolder(file, Repository.Projects)));

    [Fact]
    public void Directories_HaveNoDependencyCycles() =>
        AssertNone(Repository.Code.GroupBy(file => ShapeRules.FindProject(file, Repository.Projects)?.Path)
            .SelectMany(project => FolderRules.Cycles([.. project])));

    [Fact]
    public void Directories_AreNamedAfterFeatures() =>
        AssertNone(Repository.Code.Select(file => file.Path).SelectMany(ShapeRules.FolderNames));

    [Fact]
    public void Records_AreNotDisposable() => AssertNone(Repository.Code.SelectMany(ShapeRules.DisposableRecords));

    [Fact]
    public void Failures_AreNotComparedByNumber() =>
        AssertNone(Repository.Code.SelectMany(ShapeRules.OrderedFailures));

    [Fact]
    public void Problems_AreReturnedInResults() =>
        AssertNone(Repository.Code.Where(IsProduct).SelectMany(ErrorRules.ProblemsBesideValues));

    [Fact]
    public void Types_HaveNoForbiddenSuffix() => AssertNone(Repository.Code.SelectMany(ShapeRules.TypeNames));

    [Fact]
    public void LogEvents_HaveUniqueIds() => AssertNone(EventRules.Ids(Repository.Code.Where(IsProduct)));

    [Fact]
    public void Code_HasNoForbiddenMarkers() =>
        AssertNone(Repository.Code.Concat(Repository.Projects).SelectMany(MarkerRules.Markers));

    [Fact]
    public void CodeAndInternalDocuments_NameNoRelease() =>
        AssertNone(Repository.Code.Concat(Repository.Documents.Where(IsInternal)).SelectMany(HistoryRules.Releases));

    [Fact]
    public void DecisionRecords_AreNamedAfterTheirTopic() =>
        AssertNone(Repository.Paths.SelectMany(DocumentRules.RecordName));

    [Fact]
    public void Documents_LinkToWhatExists() =>
        AssertNone(Repository.Documents.SelectMany(file => DocumentRules.Links(file, Repository.Exists)));

    [Fact]
    public void Documents_LinkToHeadingsThatExist() =>
        AssertNone(Repository.Documents.SelectMany(file => DocumentRules.Anchors(file, [.. Repository.Documents])));

    private static bool IsProduct(TextFile file) => file.Path.StartsWith("src/", StringComparison.Ordinal);

    private static bool IsInternal(TextFile file) => file.Folder is "docs/internals" or "docs/decisions";

    private static void AssertNone(IEnumerable<Finding> findings)
    {
        var all = findings.ToList();
        Assert.True(all.Count == 0, $"Found {all.Count} rule violations:\n{string.Join('\n', all)}");
    }
}
