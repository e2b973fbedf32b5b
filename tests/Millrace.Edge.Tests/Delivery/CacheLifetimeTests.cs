using System.Net.Http.Headers;
using Millrace.Urls;
using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests how long browsers and CDNs may keep an image.</summary>
public sealed class CacheLifetimeTests
{
    private const string Hour = "public, max-age=3600";
    private const string Year = "public, max-age=31536000";

    [Theory]
    [InlineData("w:20", null, Hour)]
    [InlineData("cb:", null, Hour)]
    [InlineData("raw:1", "public", Hour)]
    [InlineData("w:20", "no-cache", "public, no-cache")]
    [InlineData("w:20", "max-age=600, no-cache", "public, no-cache")]
    [InlineData("w:20", "max-age=0", "public, max-age=0")]
    [InlineData("w:20", "max-age=86400, must-revalidate", "public, max-age=86400, must-revalidate")]
    [InlineData("w:20", "max-age=60, stale-while-revalidate=600, stale-if-error=600", "public, max-age=60")]
    [InlineData("w:20", "max-age=86400, s-maxage=60", "public, max-age=86400, s-maxage=60")]
    [InlineData("w:20", "s-maxage=60", "public, max-age=60, s-maxage=60")]
    [InlineData("w:20", "s-maxage=86400", "public, max-age=3600, s-maxage=86400")]
    [InlineData("w:20", "private", "private, max-age=3600")]
    [InlineData("w:20", "private, max-age=86400, s-maxage=5", "private, max-age=86400")]
    [InlineData("cb:2", null, Year)]
    [InlineData("cb:2", "no-cache", Year)]
    [InlineData("cb:2", "no-store", "private, no-store")]
    public async Task Get_ByDefault_FollowsTheVersionOrTheOrigin(string options, string? origin, string expected)
    {
        await using var edge = await StartAsync();
        var url = Url(options, edge.Origin.Put("a.png", OriginFile.Image(1, origin)));

        var full = await edge.GetAsync(url);
        var conditional = await edge.GetAsync(url, ("If-None-Match", full.Header("ETag")));

        Assert.Equal((200, 304), (full.Status, conditional.Status));
        Assert.All([full, conditional], reply => AssertHeader(expected, reply));
    }

    [Theory]
    [InlineData("max-age=600")]
    [InlineData(null)]
    public async Task Get_OfACachedResult_EndsWhenTheOriginsLifetimeEnds(string? origin)
    {
        await using var edge = await StartAsync();
        var file = OriginFile.Image(1, origin) with { Expires = Start.AddSeconds(600) };
        var url = Url("w:20", edge.Origin.Put("a.png", file));
        await edge.GetAsync(url);

        edge.Advance(seconds: 500);

        AssertHeader("public, max-age=100", await edge.GetAsync(url));
    }

    [Theory]
    [InlineData("w:20", null, "public, max-age=100")]
    [InlineData("cb:2", null, "public, max-age=100")]
    [InlineData("w:20", "max-age=30, s-maxage=7200", "public, max-age=30, s-maxage=100")]
    public async Task Get_WithExpiration_NeverOutlivesTheUrl(string options, string? origin, string expected)
    {
        await using var edge = await StartAsync();
        var source = edge.Origin.Put("a.png", OriginFile.Image(1, origin));

        var reply = await edge.GetAsync(Url($"{options}/exp:{Start.ToUnixTimeSeconds() + 100}", source));

        AssertHeader(expected, reply);
    }

    [Theory]
    [InlineData("pr:card", Hour)]
    [InlineData("pr:card/cb:3", Year)]
    public async Task Get_WithAVersionInAPreset_NeedsOneInTheUrl(string options, string expected)
    {
        var presets = new Dictionary<string, string> { ["card"] = "w:20/cb:2" };
        await using var edge = await StartAsync(new ImageUrlRules { Presets = presets });

        AssertHeader(expected, await edge.GetAsync(Url(options, "local:///photo.png")));
    }

    [Theory]
    [InlineData("imgix", "", "/a.png?w=20", "public, max-age=60")]
    [InlineData("imgix", "", "/a.png?w=20&v=2", Year)]
    [InlineData("imgix", "Pictures:Ttl", "/a.png?w=20", "public, max-age=120")]
    [InlineData("imgix", "Pictures:Ttl", "/a.png?w=20&v=2", "public, max-age=120")]
    [InlineData("imgix", "Pictures:Dialects:0:Ttl", "/a.png?w=20", "public, max-age=120")]
    [InlineData("thumbor", "", "/unsafe/20x0/a.png", "public, max-age=86400")]
    public async Task Get_InADialect_PrefersSettingsAndItsOwnDefault(
        string dialect, string setting, string url, string expected)
    {
        await using var origin = await ScriptedOrigin.StartAsync(TimeProvider.System);
        origin.Put("a.png", OriginFile.Image(1, "max-age=60"));
        (string, string)[] ttl = setting.Length > 0 ? [(setting, "00:02:00")] : [];
        await using var edge = await StartAsync(
        [
            ("Pictures:Dialects:0:Name", dialect), ("Pictures:Dialects:0:AllowUnsigned", "true"),
            ("Pictures:Dialects:0:BaseUrl", origin.Url("")), .. ttl,
        ]);

        AssertHeader(expected, await edge.GetAsync(url));
    }

    private static void AssertHeader(string expected, ImageReply reply) =>
        Assert.Equal(CacheControlHeaderValue.Parse(expected), reply.CacheControl);
}
