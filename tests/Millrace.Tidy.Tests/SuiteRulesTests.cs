namespace Millrace.Tidy.Tests;

public sealed class SuiteRulesTests
{
    private static readonly TextFile[] Projects = [Planted.Project("A.Tests"), Planted.Project("Library")];

    [Theory]
    [InlineData("# A.Tests quick", 1)]
    [InlineData("A.Tests quick\nA.Tests e2e", 2)]
    [InlineData("A.Tests quick\nLibrary quick", 2)]
    [InlineData("A.Tests", 1)]
    [InlineData("A.Tests fast", 1)]
    [InlineData("A.Tests quick quick", 1)]
    [InlineData("A.Tests quick engines e2e", 1)]
    public void Table_ThatRunsAProjectNeverOrTwice_IsReported(string table, int line) =>
        Planted.AssertFound(SuiteRules.Table(new("tests/suites", table), Projects), line);

    [Theory]
    [InlineData("A.Tests", """class T { [Fact, Trait("Suite", "engines")] void M() {} }""", 0)]
    [InlineData("A.Tests", """class T { [Fact, Trait("Length", "long")] void M() {} }""", 0)]
    [InlineData("A.Tests", """class T { [Fact, Trait("Suite", "e2e")] void M() {} }""", 1)]
    [InlineData("A.Tests", """[Trait("Length", "slow")] class T { [Fact] void M() {} }""", 1)]
    [InlineData("A.Tests", """class T { [InlineData(1, Traits = ["Suite", "e2e"])] void M() {} }""", 1)]
    [InlineData("Library", "class T { [Theory] void M() {} }", 1)]
    [InlineData("Library", "abstract class T { [Fact] void M() {} }", 0)]
    public void Test_IsReportedIfNoSuiteSelectsIt(string project, string code, int expected)
    {
        var table = new TextFile("tests/suites", "A.Tests quick engines");

        var findings = SuiteRules.Tests(Planted.Code(code, $"src/{project}/T.cs"), table, Projects);

        Assert.Equal(expected, findings.Count());
    }
}
