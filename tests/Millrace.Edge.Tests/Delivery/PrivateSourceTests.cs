using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Responses;
using Millrace.Edge.Delivery.Sources;
using Millrace.Urls.Mounting;
using static Millrace.Edge.Tests.Delivery.CachingEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests <c>Pictures:IgnorePrivate</c> and the warning that names it.</summary>
public sealed class PrivateSourceTests
{
    private static readonly (string, string) IgnorePrivate = ("Pictures:IgnorePrivate", "true");

    [Theory]
    [InlineData("private, max-age=0")]
    [InlineData("private, no-cache")]
    [InlineData("no-store")]
    public async Task Get_WithTheSetting_SendsTheTtl(string cacheControl)
    {
        await using var edge = await StartAsync(IgnorePrivate, ("Pictures:Ttl", "1.00:00:00"));
        var url = Url("w:20", edge.Origin.Put("a.png", OriginFile.Image(1, cacheControl)));

        var full = await edge.GetAsync(url);
        var conditional = await edge.GetAsync(url, ("If-None-Match", full.Header("ETag")));

        Assert.Equal((200, "public, max-age=86400"), (full.Status, full.Header("Cache-Control")));
        Assert.Equal((304, "public, max-age=86400"), (conditional.Status, conditional.Header("Cache-Control")));
        Assert.Equal(0, CountWarnings(edge));
    }

    [Fact]
    public async Task Get_WithTheSettingAndPassthrough_ForwardsTheHeader()
    {
        await using var edge = await StartAsync(IgnorePrivate, ("Pictures:PassCacheControl", "true"));

        var reply = await edge.GetAsync(Url("w:20", edge.Origin.Put("a.png", OriginFile.Image(1, "private"))));

        Assert.Equal("private", reply.Header("Cache-Control"));
    }

    [Fact]
    public async Task Get_WithoutTheSetting_StaysPrivateAndWarnsOnce()
    {
        await using var edge = await StartAsync();
        await edge.GetAsync(Url("w:20", edge.Origin.Put("public.png", OriginFile.Image(1))));
        Assert.Equal(0, CountWarnings(edge));

        foreach (var name in new[] { "a.png", "b.png" })
        {
            var reply = await edge.GetAsync(Url("w:20", edge.Origin.Put(name, OriginFile.Image(1, "private"))));
            Assert.True(reply.CacheControl.Private);
        }

        Assert.Equal(1, CountWarnings(edge));
    }

    [Fact]
    public void Headers_OfATenantsUrl_StayPrivateDespiteTheSetting()
    {
        var tenant = new OwnerPolicy(
            new("anna", null, KeyScopes.Convert, null, null), MountPolicy.Closed, SourcePolicy.ForTenant([], null),
            new(), Fallback: null);
        var request = new ImageRequest(tenant, new() { Source = "https://a.example/a", Transform = new() }, "", "");
        IHeaderDictionary headers = new HeaderDictionary();

        CachingHeaders.Set(
            headers, request, new() { CacheControl = "no-store" }, CacheStatus.Miss, new() { IgnorePrivate = true },
            Start);

        Assert.Equal("private, no-store", headers.CacheControl);
    }

    private static int CountWarnings(CachingEdge edge) =>
        edge.Server.Edge.Log.All.Count(line => line.Text.Contains("Pictures:IgnorePrivate", StringComparison.Ordinal));
}
