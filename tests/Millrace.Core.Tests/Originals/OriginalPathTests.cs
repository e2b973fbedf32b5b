using Millrace.Core.Originals;

namespace Millrace.Core.Tests.Originals;

public sealed class OriginalPathTests
{
    [Theory]
    [InlineData("shoes/red.jpg", "shoes/red.jpg")]
    [InlineData("e\u0301te\u0301/cafe\u0301.jpg", "\u00E9t\u00E9/caf\u00E9.jpg")]
    [InlineData("\u1112\u1161\u11AB\uADF8\u11AF", "\uD55C\uAE00")] // Hangul
    [InlineData("\u1E0B\u0323", "\u1E0D\u0307")] // The marks are reordered.
    [InlineData("\u212B", "\u00C5")] // The angstrom sign becomes a letter.
    [InlineData("\u0958", "\u0915\u093C")] // This letter is excluded from composition.
    [InlineData("\uFB01", "\uFB01")] // A ligature is only a compatibility form.
    public void Normalize_ReturnsTheComposedForm(string path, string expected) =>
        Assert.Equal(expected, OriginalPath.Normalize(path));

    [Fact]
    public void Normalize_WithAnUnpairedSurrogate_LeavesThePathInvalid() =>
        Assert.NotNull(OriginalPath.Check(OriginalPath.Normalize("e\u0301\uD800.jpg")));
}
