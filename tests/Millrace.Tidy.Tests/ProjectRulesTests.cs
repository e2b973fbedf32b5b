namespace Millrace.Tidy.Tests;

public sealed class ProjectRulesTests
{
    private const string BuildOnly = "ReferenceOutputAssembly=\"false\" ";

    [Theory]
    [InlineData("Millrace.Core", "Millrace.Edge")]
    [InlineData("Millrace.Edge", "Millrace.Worker")]
    [InlineData("Millrace.Worker", "Millrace.Kernel")]
    [InlineData("Millrace.Kernel", "Millrace")]
    public void Dependencies_WithDisallowedReference_IsFound(string from, string to)
    {
        var project = Planted.Project(from, Planted.Reference(to));

        Planted.AssertFound(ProjectRules.Dependencies(project), 3, $"{from} may not reference {to}");
    }

    [Fact]
    public void Dependencies_WithDisallowedEntryInReferenceList_IsFound()
    {
        var project = Planted.Project(
            "Millrace.Edge",
            "<ProjectReference Include=\"../A/Millrace.Worker.csproj;../B/Millrace.Core.csproj\" />");

        Planted.AssertFound(ProjectRules.Dependencies(project), 3, "Millrace.Edge may not reference Millrace.Worker");
    }

    [Fact]
    public void Dependencies_WhenBuildOnlyProjectIsFullyReferenced_IsFound()
    {
        var project = Planted.Project(
            "Millrace", Planted.Reference("Millrace.Hosting"), Planted.Reference("Millrace.Kernel"));

        Planted.AssertFound(ProjectRules.Dependencies(project), 4, "ReferenceOutputAssembly");
    }

    [Fact]
    public void Dependencies_WhenProjectIsNotInTable_IsFound()
    {
        Planted.AssertFound(
            ProjectRules.Dependencies(Planted.Project("Millrace.Extra")), 1, "Conventions.ProjectDependencies");
    }

    [Fact]
    public void Dependencies_WhenAllAreAllowed_FindsNothing()
    {
        var project = Planted.Project(
            "Millrace", Planted.Reference("Millrace.Hosting"), Planted.Reference("Millrace.Kernel", BuildOnly));

        Assert.Empty(ProjectRules.Dependencies(project));
    }

    [Theory]
    [InlineData("Millrace.Core", "Any.Package", "must not reference packages")]
    [InlineData("Millrace.Worker", "NetVips", "Only Millrace.Kernel")]
    [InlineData("Millrace.Edge", "NetVips.Native.linux-x64", "Only Millrace.Kernel")]
    public void Packages_WhenNotAllowed_IsFound(string name, string package, string advice)
    {
        var project = Planted.Project(name, $"<PackageReference Include=\"{package}\" />");

        Planted.AssertFound(ProjectRules.Packages(project), 3, advice);
    }

    [Theory]
    [InlineData("Millrace.Kernel", "NetVips")]
    [InlineData("Millrace.Edge", "Any.Package")]
    public void Packages_WhenAllowed_FindsNothing(string name, string package)
    {
        Assert.Empty(ProjectRules.Packages(Planted.Project(name, $"<PackageReference Include=\"{package}\" />")));
    }
}
