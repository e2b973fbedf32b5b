using System.Net;
using Millrace.Imaging.Signing;
using Millrace.Urls.Signing;

namespace Millrace.Tests.Pages;

/// <summary>Tests a caching proxy in front of the service, using the documented configuration.</summary>
public sealed class CacheTests(ImgproxyCompatibleService pictures) : IClassFixture<ImgproxyCompatibleService>
{
    private const string Photo = "/rs:fill:30:20/plain/local:///p10-wine.jpg";
    private static readonly UrlSigningPair Pair = new(
        "pair", ImgproxyCompatibleService.Key, ImgproxyCompatibleService.Salt);

    [Fact]
    public async Task Nginx_CachesImagesPerFormatButNotErrors()
    {
        await using var nginx = await Nginx.StartAsync(pictures.Service.Address);
        var signed = "/" + UrlSignature.Sign(Photo, Pair) + Photo;
        const string Modern = "image/avif,image/webp,*/*;q=0.8";

        Assert.Equal((HttpStatusCode.OK, "image/jpeg", "MISS"), await GetAsync(nginx, signed, "*/*"));
        Assert.Equal((HttpStatusCode.OK, "image/jpeg", "HIT"), await GetAsync(nginx, signed + "?1", "*/*"));
        Assert.Equal((HttpStatusCode.OK, "image/avif", "MISS"), await GetAsync(nginx, signed, Modern));
        Assert.Equal((HttpStatusCode.OK, "image/avif", "HIT"), await GetAsync(nginx, signed, Modern));
        foreach (var _ in new[] { 1, 2 })
        {
            Assert.Equal(
                (HttpStatusCode.Forbidden, "application/problem+json", "MISS"),
                await GetAsync(nginx, "/nobody" + Photo, "*/*"));
        }
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(nginx, "/metrics", "*/*")).Status);
    }

    private static async Task<(HttpStatusCode Status, string? Type, string? Cache)> GetAsync(
        Nginx nginx, string path, string accept)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation("Accept", accept);
        using var answer = await nginx.Client.SendAsync(request, TestContext.Current.CancellationToken);
        var cache = answer.Headers.TryGetValues("X-Cache", out var values) ? values.Single() : null;
        return (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType, cache);
    }
}
