using Millrace.Core.Identity;

namespace Millrace.Core.Tests.Identity;

public sealed class IdentityProtocolTests
{
    [Theory]
    [InlineData("edge-1", "edge", IdentityRole.Edge)]
    [InlineData("s", "sender", IdentityRole.Sender)]
    public void ParseReader_WithValidQuery_ReturnsReader(string id, string role, IdentityRole expected)
    {
        var reader = IdentityProtocol.ParseReader(id, role);

        Assert.Equal(new IdentityReader(id, expected), reader);
        Assert.Equal($"?reader={id}&role={role}", IdentityProtocol.BuildQuery(reader!));
    }

    [Theory]
    [InlineData(null, "edge")]
    [InlineData("", "edge")]
    [InlineData("A", "edge")]
    [InlineData("a&b", "edge")]
    [InlineData("a", "admin")]
    [InlineData("a", null)]
    public void ParseReader_WithInvalidIdOrRole_ReturnsNull(string? id, string? role) =>
        Assert.Null(IdentityProtocol.ParseReader(id, role));

    [Fact]
    public void BuildChangesUrl_WithHistory_IncludesHistory()
    {
        var position = new FeedPosition(12, "11-0a1b");

        var address = IdentityProtocol.BuildChangesUrl(new("e", IdentityRole.Edge), position, TimeSpan.Zero);

        Assert.Equal("/feed/v1/changes?reader=e&role=edge&after=12&waitMs=0&history=11-0a1b", address);
        Assert.Equal(position, IdentityProtocol.ParsePosition("12", "11-0a1b"));
    }

    [Fact]
    public void BuildChangesUrl_WithRevisionAndWait_RoundTrips()
    {
        var address = IdentityProtocol.BuildChangesUrl(new("e", IdentityRole.Edge), 12, TimeSpan.FromSeconds(20));

        Assert.Equal("/feed/v1/changes?reader=e&role=edge&after=12&waitMs=20000", address);
        Assert.Equal(new FeedPosition(12, null), IdentityProtocol.ParsePosition("12", null));
        Assert.Equal(TimeSpan.FromSeconds(20), IdentityProtocol.ParseWait("20000"));
        Assert.Null(IdentityProtocol.ParsePosition("-1", null));
        Assert.Null(IdentityProtocol.ParseWait("30001"));
    }
}
