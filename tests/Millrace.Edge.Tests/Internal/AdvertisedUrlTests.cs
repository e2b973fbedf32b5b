using Microsoft.Extensions.Options;
using Millrace.Edge.Tests.Dispatch;

namespace Millrace.Edge.Tests.Internal;

public sealed class AdvertisedUrlTests
{
    [Theory]
    [InlineData("http://127.0.0.1:9000/", "http://127.0.0.1:9000")]
    [InlineData("http://[::1]:9000", "http://[::1]:9000")]
    [InlineData("http://::1:9000", "http://[::1]:9000")]
    [InlineData("https://2001:db8:0:1:2:3:4:5:9000", "https://[2001:db8:0:1:2:3:4:5]:9000")]
    public async Task Start_WithAnIPv6Address_AdvertisesItInBrackets(string setting, string expected)
    {
        await using var edge = await DispatchServer.StartAsync(settings: ("Edge:Internal:Advertised", setting));

        Assert.Contains(edge.Log.All, line => line.Text.Contains($" {expected}.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("edge-1:9000")]
    [InlineData("http://:9000")]
    [InlineData("http://::1")]
    public Task Start_WithAnInvalidUrl_Fails(string setting) => Assert.ThrowsAsync<OptionsValidationException>(
        () => DispatchServer.StartAsync(settings: ("Edge:Internal:Advertised", setting)));
}
