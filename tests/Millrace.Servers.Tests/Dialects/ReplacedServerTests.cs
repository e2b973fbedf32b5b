using System.Net;
using ImageMagick;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>
/// Requests values that real sites send, and expects the results of imgproxy, thumbor and Cloudflare.
/// </summary>
public sealed class ReplacedServerTests(PathDialectServer server) : IClassFixture<PathDialectServer>
{
    [Theory]
    [InlineData("/imgproxy/unsafe/w:300/bl:256/plain/local:///photo.png", 300, 200)]
    [InlineData("/imgproxy/unsafe/rs:fit:300:99999/exp:0/plain/local:///photo.png", 300, 200)]
    [InlineData("/imgproxy/unsafe/w:30/dpr:10/sh:11/plain/local:///photo.png", 300, 200)]
    [InlineData("/imgproxy/unsafe/c:99999:100/mrd:99999/plain/local:///photo.png", 600, 100)]
    [InlineData("/imgproxy/unsafe/w:100/rot:45/plain/local:///photo.png", 100, 100)]
    [InlineData("/unsafe/fit-in/300x99999/photo.png", 300, 200)]
    [InlineData("/unsafe/filters:proportion(10)/b64:cGhvdG8ucG5n", 60, 40)]
    [InlineData("/cdn-cgi/image/width=0,height=0,quality=85,format=svg/photo.png", 600, 400)]
    [InlineData("/cdn-cgi/image/w=300,fit=crop,trim=0;99.99999999999;0;100.0000000001/photo.png", 300, 300)]
    public async Task Url_GivesTheSizeOfTheReplacedServer(string url, uint width, uint height)
    {
        var image = new MagickImageInfo(await server.GetBytesAsync(url));

        Assert.Equal((width, height), (image.Width, image.Height));
    }

    [Fact]
    public async Task Smart_IsIgnoredIfTheMountSaysSo()
    {
        var centered = await server.GetBytesAsync("/unsafe/50x100/photo.png");

        Assert.Equal(centered, await server.GetBytesAsync("/plain/unsafe/50x100/smart/photo.png"));
        Assert.NotEqual(centered, await server.GetBytesAsync("/unsafe/50x100/smart/photo.png"));
    }

    [Fact]
    public async Task Watermarks_EachUseTheirOwnSource()
    {
        foreach (var name in (string[])["red", "blue"])
        {
            using var mark = new MagickImage(new MagickColor(name), 30, 30);
            server.AddFile(name + ".png", mark.ToByteArray(MagickFormat.Png24));
        }

        using var image = new MagickImage(await server.GetBytesAsync(
            "/unsafe/filters:watermark(red.png,0,0,0):label(a,50,50):watermark(blue.png,-0,-0,0)/photo.png"));

        using var pixels = image.GetPixels();
        Assert.Equal(
            ("#FF0000", "#0000FF"),
            (pixels.GetPixel(5, 5).ToColor()!.ToHexString(), pixels.GetPixel(595, 395).ToColor()!.ToHexString()));
    }

    [Theory]
    [InlineData("w=300")]
    [InlineData("w=300,f=webp")]
    [InlineData("onerror=redirect,width=200,height=100,format=svg")]
    public async Task Cloudflare_ReturnsAnSvgSanitized(string options)
    {
        server.AddFile("logo.svg", "<svg xmlns='http://www.w3.org/2000/svg' onload='a()'><g/></svg>"u8.ToArray());

        using var response = await server.GetAsync($"/cdn-cgi/image/{options}/logo.svg");

        Assert.Equal("image/svg+xml", response.Content.Headers.ContentType?.MediaType);
        Assert.DoesNotContain(
            "onload", await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("notes.txt", HttpStatusCode.TemporaryRedirect, "/notes.txt")]
    [InlineData("%5Cexample.com/a%20b", HttpStatusCode.TemporaryRedirect, "/%5Cexample.com/a%20b")]
    [InlineData("https://example.com/a.jpg", HttpStatusCode.Forbidden, null)]
    public async Task Cloudflare_RedirectsOnlyToAnAllowedSource(string source, HttpStatusCode status, string? location)
    {
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });

        using var response = await client.GetAsync(
            new Uri(server.Address, "/cdn-cgi/image/w=100,onerror=redirect/" + source),
            TestContext.Current.CancellationToken);

        Assert.Equal((status, location), (response.StatusCode, response.Headers.Location?.OriginalString));
    }
}
