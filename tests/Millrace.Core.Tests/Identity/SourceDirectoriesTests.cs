using Millrace.Core.Identity;

namespace Millrace.Core.Tests.Identity;

public sealed class SourceDirectoriesTests
{
    [Theory]
    [InlineData("local:///anna/", true)]
    [InlineData("local:///anna/deep folder/", true)]
    [InlineData("s3://bucket/", true)]
    [InlineData("s3://bucket/anna/", true)]
    [InlineData("abs://container/anna/", true)]
    [InlineData("gs://bucket/", true)]
    [InlineData("abs://", false)]
    [InlineData("gs://bucket", false)]
    [InlineData("local:///", false)]
    [InlineData("s3://", false)]
    [InlineData("local:///anna", false)]
    [InlineData("local://anna/", false)]
    [InlineData("local:////", false)]
    [InlineData("local:///anna/../", false)]
    [InlineData("local:///./", false)]
    [InlineData("s3://bucket/a?b/", false)]
    [InlineData("https://example.com/", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void IsValid_AcceptsOnlyDirectoriesInSupportedStores(string? text, bool isOne) =>
        Assert.Equal(isOne, SourceDirectories.IsValid(text));

    [Theory]
    [InlineData("local:///anna/photo.jpg", "local:///anna/")]
    [InlineData("local:///anna/deep/photo.jpg", "local:///anna/")]
    [InlineData("s3://bucket/anna/photo.jpg?version", "s3://bucket/anna/")]
    [InlineData("local:///./anna/././photo.jpg", "local:///anna/")]
    [InlineData("local:///anna/./../bert/photo.jpg", null)]
    [InlineData("s3://bucket/anna/./photo.jpg", null)]
    [InlineData("local:///anna/", null)]
    [InlineData("local:///anna-too/photo.jpg", null)]
    [InlineData("local:///anna/../bert/photo.jpg", null)]
    [InlineData("local:///anna/..\\bert/photo.jpg", null)]
    [InlineData("local:///anna//photo.jpg", null)]
    [InlineData("s3://bucket/bert/photo.jpg", null)]
    public void Find_WithSource_ReturnsContainingDirectory(string source, string? folder) =>
        Assert.Equal(folder, SourceDirectories.Find(["local:///anna/", "s3://bucket/anna/"], source));
}
