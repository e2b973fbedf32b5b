using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class SourceKeyTests
{
    // The example key from the imgproxy documentation.
    private const string Key = "1eb5b0e971ad7f45324c1bb15c947cb207c43152fa5c6c7f35c4f36e0c18e0f1";

    private static readonly ImageUrlRules Rules = new() { SourceKey = SourceKey.Parse(Key) };

    [Theory]
    [InlineData(32)]
    [InlineData(48)]
    [InlineData(64)]
    public void Read_WithEncryptedSource_DecryptsSource(int digits)
    {
        var key = SourceKey.Parse(Key[..digits])!;
        var text = key.Encrypt("https://example.com/ä.jpg", new byte[16]);

        var url = ImageUrlReader.Read(
            $"/s/w:5/enc/{text[..20]}/{text[20..]}.png", new ImageUrlRules { SourceKey = key }).Value!;

        Assert.Equal("https://example.com/ä.jpg", url.Source);
    }

    [Fact]
    public void Read_WithWrongKeyOrInvalidCiphertext_IsRejected()
    {
        var text = SourceKey.Parse(new string('0', 64))!.Encrypt("https://example.com/a.jpg", new byte[16]);

        Assert.Equal("enc", ImageUrlReader.Read($"/s/enc/{text}", Rules).Error!.Option);
        Assert.Equal("enc", ImageUrlReader.Read($"/s/enc/{text}", ImageUrlRules.Default).Error!.Option);
        Assert.Equal("enc", ImageUrlReader.Read("/s/enc/" + text[..30], Rules).Error!.Option);
        Assert.Equal("enc", ImageUrlReader.Read("/s/enc/", Rules).Error!.Option);
    }

    [Fact]
    public void Read_WhenPlaintextIsNotUrl_ReturnsSameErrorAsWrongKey()
    {
        var text = SourceKey.Parse(Key)!.Encrypt("no URL", new byte[16]);

        var (right, wrong) = (ReadError(text, Rules), ReadError(text, ImageUrlRules.Default));

        Assert.Equal(wrong, right);
        Assert.Equal("enc", right!.Option);
    }

    private static ImageUrlError? ReadError(string text, ImageUrlRules rules) =>
        ImageUrlReader.Read("/s/enc/" + text, rules).Error;

    [Theory]
    [InlineData("")]
    [InlineData("00")]
    [InlineData("zz000000000000000000000000000000")]
    public void Parse_WithInvalidKey_ReturnsNull(string text) => Assert.Null(SourceKey.Parse(text));

    [Fact]
    public void ToString_DoesNotRevealKey() =>
        Assert.DoesNotContain(Key[..8], Rules.ToString(), StringComparison.OrdinalIgnoreCase);
}
