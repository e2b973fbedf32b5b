using System.Net.Http.Headers;
using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests how long an image may be kept if its source redirects to a file that never changes.</summary>
public sealed class RedirectLifetimeTests
{
    private const string Year = "public, max-age=31536000";

    [Theory]
    [InlineData(302, null, "public, max-age=3600")]
    [InlineData(303, null, "public, max-age=3600")]
    [InlineData(307, "public", "public, max-age=3600")]
    [InlineData(302, "no-cache", "public, max-age=0")]
    [InlineData(302, "no-store", "private, no-store")]
    [InlineData(302, "private", "private, max-age=3600")]
    [InlineData(302, "private, max-age=60", "private, max-age=60")]
    [InlineData(301, "max-age=60", "public, max-age=60")]
    public async Task Get_ThroughARedirect_EndsWhenTheRedirectEnds(int status, string? redirect, string expected)
    {
        await using var edge = await StartAsync();
        var avatar = new OriginFile([], redirect) { RedirectStatus = status };
        var url = Redirect(edge, avatar, 1);
        var before = await edge.GetAsync(url);

        Redirect(edge, avatar, 2);
        edge.Advance(seconds: 61);
        var after = await edge.GetAsync(url);

        Assert.Equal((1, 2), (before.Version, after.Version));
        Assert.All([before, after], reply => AssertHeader(expected, reply));
    }

    [Theory]
    [InlineData(301, null, "", Year)]
    [InlineData(308, null, "", Year)]
    [InlineData(302, "max-age=86400", "", "public, max-age=86400")]
    [InlineData(302, null, "Pictures:PassCacheControl", "public, max-age=3600")]
    [InlineData(302, "private, max-age=60", "Pictures:PassCacheControl", "private, max-age=60")]
    [InlineData(302, "private, max-age=60", "Pictures:IgnorePrivate", "public, max-age=60")]
    public async Task Get_ThroughARedirect_FollowsItsStatusAndTheSettings(
        int status, string? redirect, string setting, string expected)
    {
        await using var edge = await StartAsync(setting.Length > 0 ? [(setting, "true")] : []);

        AssertHeader(expected, await edge.GetAsync(Redirect(edge, new([], redirect) { RedirectStatus = status }, 1)));
    }

    [Theory]
    [InlineData("no-store", "private, no-store")]
    [InlineData("private, max-age=60", "private, max-age=60")]
    [InlineData("private", "private, max-age=31536000")]
    [InlineData("max-age=60", Year)]
    public async Task Get_WithAVersion_TreatsARedirectLikeTheSourceItself(string directives, string expected)
    {
        await using var edge = await StartAsync();
        Redirect(edge, new([], directives), 1);
        edge.Origin.Put("direct", OriginFile.Image(1, directives));

        foreach (var name in (string[])["direct", "avatar"])
            AssertHeader(expected, await edge.GetAsync(Url("w:20/cb:1", edge.Origin.Url(name))));
    }

    [Fact]
    public async Task Get_ThroughARedirectWithExpires_EndsAtThatTime()
    {
        await using var edge = await StartAsync();
        var url = Redirect(edge, new([]) { Expires = Start.AddSeconds(600) }, 1);
        await edge.GetAsync(url);

        edge.Advance(seconds: 500);
        var reply = await edge.GetAsync(url);

        AssertHeader("public, max-age=100", reply);
        Assert.Equal("Millrace; hit", reply.Header("Cache-Status"));
    }

    // Rails redirects like this, each time to a newly signed URL.
    [Fact]
    public async Task Get_ThroughAPrivateRedirectToTheSameFile_IsConvertedOnce()
    {
        await using var edge = await StartAsync();
        var avatar = new OriginFile([], "max-age=300, private");
        var url = Redirect(edge, avatar, 1);
        await edge.GetAsync(url);

        var fresh = await edge.GetAsync(url);
        edge.Origin.Put("avatar", avatar with { Location = edge.Origin.Url("1.png?signature=2") });
        edge.Advance(seconds: 301);
        var checkedAgain = await edge.GetAsync(url);

        Assert.Equal(("Millrace; hit", 1), (fresh.Header("Cache-Status"), edge.Conversions));
        Assert.All([fresh, checkedAgain], reply => AssertHeader("private, max-age=300", reply));
    }

    [Fact]
    public async Task Get_WhenTheRedirectChangesToAnOlderFile_ReturnsThatFile()
    {
        await using var edge = await StartAsync();
        var url = Url("w:20", edge.Origin.Url("avatar"));
        List<int> versions = [];

        foreach (var version in (int[])[2, 1])
        {
            var file = OriginFile.Image(version, null) with { ETag = null, ModifiedAt = Start.AddDays(version - 9) };
            edge.Origin.Put("avatar", new([]) { Location = edge.Origin.Put($"{version}.png", file) });
            versions.Add((await edge.GetAsync(url)).Version);
        }

        Assert.Equal([2, 1], versions);
    }

    // Points the source at a version of the image, and returns the image URL.
    private static string Redirect(CachingEdge edge, OriginFile redirect, int version)
    {
        var target = edge.Origin.Put($"{version}.png", OriginFile.Image(version, Year));
        return Url("w:20", edge.Origin.Put("avatar", redirect with { Location = target }));
    }

    private static void AssertHeader(string expected, ImageReply reply) =>
        Assert.Equal(CacheControlHeaderValue.Parse(expected), reply.CacheControl);
}
