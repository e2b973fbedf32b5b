using System.Text;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Membership;

namespace Millrace.Core.Tests.Membership;

public sealed class MembershipTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void NotReadyReason_WithoutAResponse_EndsAtTheEarliestLimitAndDoesNotReturn()
    {
        var peer = new PeerAcceptance("worker", "advice", _time);
        peer.ExpectResponseWithin(TimeSpan.FromSeconds(15));
        peer.ExpectResponseWithin(TimeSpan.FromSeconds(5));
        Assert.NotNull(peer.NotReadyReason);

        _time.Advance(TimeSpan.FromSeconds(5));
        peer.ExpectResponseWithin(TimeSpan.FromSeconds(5));

        Assert.Null(peer.NotReadyReason);
    }

    [Fact]
    public void RejectUnlessAccepted_CountsOnlyBeforeAnAcceptance()
    {
        var peer = new PeerAcceptance("worker", "advice", _time);
        Assert.True(peer.RejectUnlessAccepted());
        Assert.Equal("advice", peer.NotReadyReason);

        peer.Accept();

        Assert.False(peer.RejectUnlessAccepted());
        Assert.False(peer.IsRejected);
    }

    [Fact]
    public void Parse_WithAFieldOfALaterRelease_ReadsTheNotice() => Assert.Equal(
        new AddressRequest("w"), RegionNotice.Parse("""{"kind":"request","worker":"w","later":1}"""u8));

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"kind":"later"}""")]
    [InlineData("""{"kind":"edge"}""")]
    [InlineData("""{"kind":"request","worker":null}""")]
    public void Parse_WithAnInvalidOrUnknownNotice_ReturnsNull(string json) =>
        Assert.Null(RegionNotice.Parse(Encoding.UTF8.GetBytes(json)));
}
