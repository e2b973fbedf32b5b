namespace Millrace.Tidy.Tests;

public sealed class EventRulesTests
{
    [Theory]
    [InlineData("[LoggerMessage(7, LogLevel.Debug, \"one\")]", "[LoggerMessage(7, LogLevel.Error, \"other\")]")]
    [InlineData("[LoggerMessage(7, LogLevel.Debug, \"one\")]", "[LoggerMessage(Message = \"other\", EventId = 7)]")]
    public void Ids_WithDuplicate_ReportsSecondUse(string one, string other)
    {
        Planted.AssertFound(EventRules.Ids([Message("src/A/One.cs", one), Message("src/B/Other.cs", other)]), 3);
    }

    [Fact]
    public void Ids_WhenUnique_FindsNothing()
    {
        Assert.Empty(EventRules.Ids(
        [
            Message("src/A/One.cs", "[LoggerMessage(7, LogLevel.Debug, \"7\")]"),
            Message("src/B/Other.cs", "[LoggerMessage(8, LogLevel.Debug, \"7\")]"),
        ]));
    }

    private static TextFile Message(string path, string attribute) =>
        new(path, $"partial class Thing\n{{\n    {attribute}\n    partial void Log();\n}}\n");
}
