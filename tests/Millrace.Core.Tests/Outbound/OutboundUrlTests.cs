using System.Net;
using CsCheck;
using Millrace.Core.Outbound;
using Millrace.Imaging.Dialects;

namespace Millrace.Core.Tests.Outbound;

public sealed class OutboundUrlTests
{
    private static readonly OutboundRules Strict = new();
    private static readonly OutboundRules Listed = new() { AllowsHttp = true, Hosts = ["example.com", "8.8.8.8"] };
    private static readonly OutboundRules Local =
        new() { AllowsHttp = true, Networks = [IPNetwork.Parse("127.0.0.0/8")] };

    [Theory]
    [InlineData("https://example.com")]
    [InlineData("https://example.com/hook?x=1")]
    [InlineData("https://EXAMPLE.com:8443/")]
    [InlineData("HTTPS://xn--bcher-kva.example/")]
    [InlineData("https://8.8.8.8/")]
    [InlineData("https://[2606:4700::1111]:443/x")]
    [InlineData("https://a_b.example.com/%20")]
    public void Check_WithValidUrl_IsAllowed(string text) =>
        Assert.NotNull(OutboundUrl.Check(text, Strict).Value);

    [Theory]
    [InlineData(null, OutboundUrlError.NotAUrl)]
    [InlineData("", OutboundUrlError.NotAUrl)]
    [InlineData("example.com", OutboundUrlError.Scheme)]
    [InlineData("http://example.com/", OutboundUrlError.Scheme)]
    [InlineData("ftp://example.com/", OutboundUrlError.Scheme)]
    [InlineData("file:///etc/passwd", OutboundUrlError.Scheme)]
    [InlineData("gopher://example.com/", OutboundUrlError.Scheme)]
    [InlineData("https:example.com", OutboundUrlError.Scheme)]
    [InlineData("https:///example.com", OutboundUrlError.NotAUrl)]
    [InlineData("https://", OutboundUrlError.NotAUrl)]
    [InlineData("https://user:secret@example.com/", OutboundUrlError.UserInfo)]
    [InlineData("https://example.com@127.0.0.1/", OutboundUrlError.UserInfo)]
    [InlineData("https://@example.com/", OutboundUrlError.UserInfo)]
    [InlineData("https://example.com\\@127.0.0.1/", OutboundUrlError.NotAUrl)]
    [InlineData("https://exa mple.com/", OutboundUrlError.NotAUrl)]
    [InlineData("https://example.com/\r\nHost: x", OutboundUrlError.NotAUrl)]
    [InlineData("https://bücher.example/", OutboundUrlError.NotAUrl)]
    [InlineData("https://127。0。0。1/", OutboundUrlError.NotAUrl)]
    [InlineData("https://①②⑦.0.0.1/", OutboundUrlError.NotAUrl)]
    [InlineData("https://example.com%2f@evil/", OutboundUrlError.UserInfo)]
    [InlineData("https://%31%32%37.0.0.1/", OutboundUrlError.Host)]
    [InlineData("https://example.com./", OutboundUrlError.Host)]
    [InlineData("https://-example.com/", OutboundUrlError.Host)]
    [InlineData("https://exa$mple.com/", OutboundUrlError.Host)]
    [InlineData("https://127.0.0.1/", OutboundUrlError.AddressForbidden)]
    [InlineData("https://169.254.169.254/latest/meta-data/", OutboundUrlError.AddressForbidden)]
    [InlineData("https://[::1]/", OutboundUrlError.AddressForbidden)]
    [InlineData("https://[::ffff:127.0.0.1]/", OutboundUrlError.AddressForbidden)]
    [InlineData("https://[::ffff:7f00:1]/", OutboundUrlError.OddAddress)]
    [InlineData("https://[0:0:0:0:0:0:0:1]/", OutboundUrlError.OddAddress)]
    [InlineData("https://[fe80::1%25eth0]/", OutboundUrlError.OddAddress)]
    [InlineData("https://[::1/", OutboundUrlError.NotAUrl)]
    [InlineData("https://[::1]x/", OutboundUrlError.OddAddress)]
    [InlineData("https://2130706433/", OutboundUrlError.OddAddress)]
    [InlineData("https://0x7f000001/", OutboundUrlError.OddAddress)]
    [InlineData("https://0x7f.1/", OutboundUrlError.OddAddress)]
    [InlineData("https://0177.0.0.1/", OutboundUrlError.OddAddress)]
    [InlineData("https://127.1/", OutboundUrlError.OddAddress)]
    [InlineData("https://8.8.8.008/", OutboundUrlError.OddAddress)]
    [InlineData("https://1.2.3.4.5/", OutboundUrlError.OddAddress)]
    [InlineData("https://example.0x/", OutboundUrlError.OddAddress)]
    [InlineData("https://256.1.1.1/", OutboundUrlError.OddAddress)]
    [InlineData("https://example.com:22/", OutboundUrlError.Port)]
    [InlineData("https://example.com:80/", OutboundUrlError.Port)]
    [InlineData("https://example.com:0/", OutboundUrlError.NotAUrl)]
    [InlineData("https://example.com:0443/", OutboundUrlError.NotAUrl)]
    [InlineData("https://example.com:65536/", OutboundUrlError.NotAUrl)]
    [InlineData("https://example.com:/", OutboundUrlError.NotAUrl)]
    [InlineData("https://example.com:443:80/", OutboundUrlError.NotAUrl)]
    public void Check_WithInvalidOrAmbiguousUrl_IsRejected(string? text, OutboundUrlError refusal) =>
        Assert.Equal(refusal, OutboundUrl.Check(text, Strict).Error?.Kind);

    [Theory]
    [InlineData("http://example.com/", null)]
    [InlineData("http://a.b.example.com/", null)]
    [InlineData("http://8.8.8.8/", null)]
    [InlineData("http://notexample.com/", OutboundUrlError.HostNotListed)]
    [InlineData("http://example.com.evil.org/", OutboundUrlError.HostNotListed)]
    [InlineData("http://1.8.8.8.8/", OutboundUrlError.OddAddress)]
    [InlineData("http://8.8.4.4/", OutboundUrlError.HostNotListed)]
    public void Check_WithAllowedHosts_AcceptsHostsAndSubdomains(string text, OutboundUrlError? refusal) =>
        Assert.Equal(refusal, OutboundUrl.Check(text, Listed).Error?.Kind);

    [Fact]
    public void Check_WhenTooLong_IsRejected() => Assert.Equal(
        OutboundUrlError.TooLong,
        OutboundUrl.Check("https://example.com/" + new string('a', 2048), Strict).Error?.Kind);

    [Fact]
    public void Check_WithAllowedNetwork_AcceptsOnlyCanonicalAddresses()
    {
        Assert.NotNull(OutboundUrl.Check("http://127.0.0.1:5000/", Local).Value);
        Assert.Equal(OutboundUrlError.OddAddress, OutboundUrl.Check("http://2130706433:5000/", Local).Error?.Kind);
        Assert.Equal(OutboundUrlError.AddressForbidden, OutboundUrl.Check("http://10.0.0.1:5000/", Local).Error?.Kind);
        Assert.Equal(
            OutboundUrlError.AddressForbidden, OutboundUrl.Check("http://[::ffff:127.0.0.1]:5000/", Local).Error?.Kind);
    }

    [Fact]
    public void Check_WithAllowedPorts_RejectsOtherPorts()
    {
        var rules = Strict with { Ports = [8443] };

        Assert.NotNull(OutboundUrl.Check("https://example.com:8443/", rules).Value);
        Assert.Equal(OutboundUrlError.Port, OutboundUrl.Check("https://example.com/", rules).Error?.Kind);
    }

    [Fact]
    public void Check_WithAnyText_NeverThrowsOrAllowsForbiddenAddress()
    {
        string[] parts =
        [
            "127.0.0.1", "10.1", "0x7f", "[::1]", "[", "]", ":", "@", "/", "\\", ".", "%00", "#", "?", "example.com",
            "1", "::", "443", "ffff",
        ];
        var part = Gen.OneOf(Gen.Int[0, parts.Length - 1].Select(index => parts[index]), Gen.String[0, 4]);
        part.Array[0, 6].Select(chosen => "https://" + string.Concat(chosen)).Sample(text =>
        {
            var url = OutboundUrl.Check(text, Strict).Value;
            if (url is null) return true;
            return !IPAddress.TryParse(url.GetAsciiHost(), out var address)
                || AddressKinds.Classify(address) == AddressKind.Public;
        }, iter: 100_000);
    }
}
