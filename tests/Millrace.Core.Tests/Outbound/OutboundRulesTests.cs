using System.Net;
using Millrace.Core.Outbound;

namespace Millrace.Core.Tests.Outbound;

public sealed class OutboundRulesTests
{
    [Theory]
    [InlineData("64:ff9b::8.8.8.8", true)]
    [InlineData("64:ff9b::10.0.0.1", false)]
    [InlineData("64:ff9b::127.0.0.1", false)]
    [InlineData("64:ff9b::169.254.169.254", false)]
    [InlineData("64:ff9b:1::8.8.8.8", false)]
    [InlineData("::ffff:8.8.8.8", false)]
    [InlineData("2606:4700::1111", true)]
    public void Allows_WithDns64Address_RequiresPublicEmbeddedAddress(string address, bool expected) =>
        Assert.Equal(expected, new OutboundRules().Allows(IPAddress.Parse(address)));

    // The examples from RFC 6052, section 2.4. Each address embeds 192.0.2.33.
    [Theory]
    [InlineData("2001:db8::/32", "2001:db8:c000:221::")]
    [InlineData("2001:db8:100::/40", "2001:db8:1c0:2:21::")]
    [InlineData("2001:db8:122::/48", "2001:db8:122:c000:2:2100::")]
    [InlineData("2001:db8:122:300::/56", "2001:db8:122:3c0:0:221::")]
    [InlineData("2001:db8:122:344::/64", "2001:db8:122:344:c0:2:2100::")]
    [InlineData("2001:db8:122:344::/96", "2001:db8:122:344::192.0.2.33")]
    public void Allows_WithCustomNat64Prefix_ChecksEmbeddedAddress(string prefix, string address)
    {
        var rules = new OutboundRules { Nat64Prefixes = [IPNetwork.Parse(prefix)] };
        var within = rules with { Networks = [IPNetwork.Parse("192.0.2.33/32")] };

        Assert.False(rules.Allows(IPAddress.Parse(address)));
        Assert.True(within.Allows(IPAddress.Parse(address)));
    }

    [Fact]
    public void Allows_WithPublicNat64Prefix_RejectsPrivateEmbeddedAddress()
    {
        var rules = new OutboundRules { Nat64Prefixes = [IPNetwork.Parse("2a00:1:2:3::/96")] };

        Assert.False(rules.Allows(IPAddress.Parse("2a00:1:2:3::10.0.0.1")));
        Assert.True(rules.Allows(IPAddress.Parse("2a00:1:2:3::8.8.8.8")));
    }
}
