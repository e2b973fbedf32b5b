namespace Millrace.Tidy.Tests;

public sealed class HistoryRulesTests
{
    // A space is escaped, so that this file does not violate the rule itself.
    [Theory]
    [InlineData("// Release\u00200.4 ignores this field.")]
    [InlineData("// Needed for releases up to\u00200.3.")]
    public void Releases_AreFoundExceptInReadersOfStoredFormats(string line)
    {
        var text = $"// Release the lock after 0.5 seconds.\n{line}\n";

        Planted.AssertFound(HistoryRules.Releases(Planted.Code(text)), 2);
        Assert.Empty(HistoryRules.Releases(Planted.Code(text, "src/Millrace.Originals/TrashState.cs")));
    }
}
