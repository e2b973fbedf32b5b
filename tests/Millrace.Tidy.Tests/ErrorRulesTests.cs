namespace Millrace.Tidy.Tests;

public sealed class ErrorRulesTests
{
    [Theory]
    [InlineData("Job? Read(out Problem? problem) { }")]
    [InlineData("bool TryRead([NotNullWhen(false)] out Web.Problem problem) { }")]
    [InlineData("Task<(Job? Job, Problem? Problem)> ReadAsync() { }")]
    [InlineData("(Problem?, Job?) Read() { }")]
    [InlineData("Problem? Read(out Job job) { }")]
    [InlineData("void Run() { Problem? Read(out Job job) { } }")]
    public void ProblemsBesideValues_AreFound(string member) => Planted.AssertFound(Check(member), 2, "Result");

    [Theory]
    [InlineData("Result<Job, Problem> Read() { }")]
    [InlineData("Problem? Check(Job job) { }")]
    [InlineData("bool TryRead(out Job job) { }")]
    [InlineData("(ProblemKind Kind, int Count) Count() { }")]
    public void ProblemsBesideValues_InOtherSignatures_AreNotFound(string member) => Assert.Empty(Check(member));

    private static IEnumerable<Finding> Check(string member) =>
        ErrorRules.ProblemsBesideValues(Planted.Code($"class Thing {{\n{member}\n}}\n"));
}
