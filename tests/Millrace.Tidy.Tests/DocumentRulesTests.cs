namespace Millrace.Tidy.Tests;

public sealed class DocumentRulesTests
{
    [Theory]
    [InlineData("docs/decisions/2026-11-22-queue.md", 1)]
    [InlineData("docs/decisions/queue-2026-11-22.md", 1)]
    [InlineData("docs/decisions/Queue.md", 1)]
    [InlineData("docs/decisions/queue.txt", 1)]
    [InlineData("docs/decisions/s3-object-store.md", 0)]
    [InlineData("docs/decisions/README.md", 0)]
    [InlineData("docs/queue.md", 0)]
    public void RecordName_WhenNotATopicName_IsReported(string path, int expectedCount)
    {
        Assert.Equal(expectedCount, DocumentRules.RecordName(path).Count());
    }

    [Theory]
    [InlineData("See [it](missing.md).")]
    [InlineData("![it](../img/missing.png \"title\")")]
    [InlineData("[it](/docs/missing.md#part)")]
    [InlineData("[a](here.md) and [b](<missing.md>)")]
    public void Links_WhenTargetIsMissing_IsReported(string line)
    {
        Planted.AssertFound(CheckLinks($"# Title\n\n{line}\n"), 3, "does not exist");
    }

    [Theory]
    [InlineData("[it](here.md#part) [up](../README.md) [root](/docs/here.md) [part](#part)")]
    [InlineData("[web](https://example.org/x) [mail](mailto:a@example.org)")]
    [InlineData("`[it](missing.md)`")]
    [InlineData("```\n[it](missing.md)\n```")]
    public void Links_WhenTargetExistsOrIsIgnored_ReportsNothing(string text)
    {
        Assert.Empty(CheckLinks(text));
    }

    [Theory]
    [InlineData("[it](here.md#the-1st-part-of-it) [own](#title) [code](src.cs#L3)", 0)]
    [InlineData("[it](here.md#another)", 1)]
    [InlineData("[own](#another)", 1)]
    public void Anchors_WhenHeadingIsMissing_AreReported(string line, int expectedCount)
    {
        var here = new TextFile("docs/here.md", "# Here\n\n## The `1st` part of it!\n");
        var guide = new TextFile("docs/guide.md", $"# Title\n\n{line}\n");

        Assert.Equal(expectedCount, DocumentRules.Anchors(guide, [here, guide]).Count());
    }

    private static IEnumerable<Finding> CheckLinks(string text) =>
        DocumentRules.Links(new("docs/guide.md", text), path => path is "docs/here.md" or "README.md");
}
