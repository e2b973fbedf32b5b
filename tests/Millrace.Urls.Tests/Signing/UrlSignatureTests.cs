using System.Text;
using Millrace.Imaging.Signing;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Tests.Signing;

public sealed class UrlSignatureTests
{
    private const string Path =
        "/rs:fill:300:400:0/g:sm/aHR0cDovL2V4YW1w/bGUuY29tL2ltYWdl/cy9jdXJpb3NpdHku/anBn.png";

    private const string Signature = "oKfUtW34Dvo2BGQehJFR4Nr0_rIjOtdtzJ3QFsUcXH8";

    private static readonly UrlSigningPair Pair = CreatePair("secret", "hello");

    [Fact]
    public void Sign_MatchesPublishedExample() =>
        Assert.Equal(Signature, UrlSignature.Sign(Path, Pair));

    [Fact]
    public void Sign_WithLongNonAsciiPath_SignsUtf8Bytes()
    {
        var path = "/w:5/plain/http://a/" + string.Concat(Enumerable.Repeat("ä€", 900));

        var hash = System.Security.Cryptography.HMACSHA256.HashData("secret"u8, Encoding.UTF8.GetBytes("hello" + path));

        Assert.Equal(System.Buffers.Text.Base64Url.EncodeToString(hash), UrlSignature.Sign(path, Pair));
    }

    [Fact]
    public void IsValid_WhenAnyPairMatches_ReturnsTrue()
    {
        var url = Read($"/{Signature}{Path}");

        Assert.True(UrlSignature.IsValid(url, [Pair]));
        Assert.True(UrlSignature.IsValid(url, [CreatePair("another", "one"), Pair]));
        Assert.False(UrlSignature.IsValid(url, [CreatePair("another", "one")]));
        Assert.False(UrlSignature.IsValid(url, []));
    }

    [Fact]
    public void IsValid_WhenPathIsChanged_ReturnsFalse() =>
        Assert.False(UrlSignature.IsValid(Read($"/{Signature}{Path.Replace("400", "401")}"), [Pair]));

    [Fact]
    public void IsValid_WithTruncatedSignature_RequiresConfiguredSize()
    {
        var url = Read($"/{UrlSignature.Sign(Path, Pair, size: 8)}{Path}");

        Assert.Equal(11, url.Signature.Length);
        Assert.True(UrlSignature.IsValid(url, [Pair], size: 8));
        Assert.False(UrlSignature.IsValid(url, [Pair]));
        Assert.False(UrlSignature.IsValid(Read($"/{Signature}{Path}"), [Pair], size: 8));
    }

    [Fact]
    public void IsValid_WithTrustedSignature_NeedsNoPair()
    {
        var url = Read("/preview/" + Path.TrimStart('/'));

        Assert.True(UrlSignature.IsValid(url, [], trusted: ["other", "preview"]));
        Assert.False(UrlSignature.IsValid(url, [], trusted: ["previe", "previews"]));
    }

    private static SignedPath Read(string target) => SignedPath.Read(target)!.Value;

    private static UrlSigningPair CreatePair(string key, string salt) => new(
        "pair", Convert.ToHexString(Encoding.UTF8.GetBytes(key)), Convert.ToHexString(Encoding.UTF8.GetBytes(salt)));
}
