using CsCheck;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Tests.Text;

public sealed class NearestNameTests
{
    private static readonly string[] Known =
        ["width", "height", "format", "overlapSeconds", "keepSeconds", "Limits:BytesMax", "Limits:PixelsMax", "w", "h"];

    [Theory]
    [InlineData("widht", "width")]
    [InlineData("Width", "width")]
    [InlineData("fromat", "format")]
    [InlineData("overlap", "overlapSeconds")]
    [InlineData("keepSecs", "keepSeconds")]
    [InlineData("keep_seconds", "keepSeconds")]
    [InlineData("Limits:BytesMx", "Limits:BytesMax")]
    [InlineData("BytesMax", "Limits:BytesMax")]
    [InlineData("imageWidth", "width")]
    public void Find_WithTypo_ReturnsIntendedName(string wrong, string meant) =>
        Assert.Equal(meant, NearestName.Find(wrong, Known));

    [Theory]
    [InlineData("")]
    [InlineData("x")]
    [InlineData("colour")]
    [InlineData("webhook")]
    public void Find_WithUnrelatedWord_ReturnsNull(string wrong) => Assert.Null(NearestName.Find(wrong, Known));

    [Fact]
    public void Find_WithTie_IsIndependentOfOrder()
    {
        Assert.Equal("bat", NearestName.Find("rat", ["cat", "bat"]));
        Assert.Equal("bat", NearestName.Find("rat", ["bat", "cat"]));
    }

    [Fact]
    public void Find_WhenNameIsTooLong_ReturnsNull()
    {
        var longest = new string('a', NearestName.LengthMax);

        Assert.Equal(longest, NearestName.Find(longest, [longest]));
        Assert.Null(NearestName.Find(longest + "a", [longest]));
        Assert.Null(NearestName.Find(longest, [longest + "a"]));
    }

    [Fact]
    public void Hint_ReturnsSuggestionOrEmptyString()
    {
        Assert.Equal(" Did you mean 'width'?", NearestName.Hint("widht", Known));
        Assert.Equal("", NearestName.Hint("colour", Known));
    }

    [Theory]
    [InlineData("", "", 0)]
    [InlineData("", "abc", 3)]
    [InlineData("kitten", "sitting", 3)]
    [InlineData("abcd", "abdc", 1)]
    [InlineData("abcdef", "badcfe", 3)]
    [InlineData("abc", "ABC", 0)]
    public void GetEditDistance_CountsEdits(string from, string to, int edits) =>
        Assert.Equal(edits, NearestName.GetEditDistance(from, to));

    [Fact]
    public void GetEditDistance_IsSymmetricAndBounded() =>
        Gen.Select(Gen.String[Gen.Char["abc"], 0, 8], Gen.String[Gen.Char["abc"], 0, 8]).Sample((one, other) =>
        {
            var edits = NearestName.GetEditDistance(one, other);

            Assert.Equal(edits, NearestName.GetEditDistance(other, one));
            Assert.InRange(edits, Math.Abs(one.Length - other.Length), Math.Max(one.Length, other.Length));
        }, iter: 2_000);
}
