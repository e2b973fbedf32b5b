using Millrace.Core.Identity;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Tests an edge whose management is still release 0.7, so that no tenant has been migrated.</summary>
public sealed class OpenOriginalsTests
{
    [Theory]
    [InlineData(true, "local:///", 200)]
    [InlineData(true, "original:///public/", 404)]
    [InlineData(false, "local:///", 404)]
    public async Task Switch_OpensOriginalsOnlyAsTheOldFeedMeantIt(bool isOldSwitch, string sitesMount, int status)
    {
        var feed = KeyServer.CreateFeed();
        var pictures = new ImageUrlSettings(AllowsUnsigned: true, null) { IsOldSwitch = isOldSwitch };
        feed.Put(Accounts.Tenant(KeyServer.Tenant) with { Extras = new() { Pictures = pictures } });
        await using var server = await OriginalsServer.StartAsync(
            feed, null, ("Pictures:Site", KeyServer.Tenant), ("Pictures:Dialects:0:Name", "nextjs"),
            ("Pictures:Dialects:0:BaseUrl", sitesMount));
        await server.PutAsync("a.png", 1);

        Assert.Equal(status, (await server.ViewAsync("a.png")).Status);
    }
}
