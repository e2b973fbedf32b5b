using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Delivery;

public sealed class ImageUrlEndpointTests
{
    private const string Photo = "/unsafe/rs:fill:20:10/plain/local:///photo.png";

    [Fact]
    public async Task Get_ReturnsCacheableImage()
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.GetAsync(Photo);

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal("image/png", answer.Content.Headers.ContentType!.MediaType);
        Assert.Equal(
            "width=20&height=10&fit=cover&centering=imgproxy&format=png&metadata=copyright", await answer.TextAsync());
        Assert.Equal("public, max-age=3600", answer.Headers.CacheControl!.ToString());
        Assert.Matches("^\"[0-9a-f]{32}\"$", answer.Headers.ETag!.ToString());
        Assert.Equal(MemorySourceStore.ModifiedAt, answer.Content.Headers.LastModified);
        Assert.Equal("inline; filename=\"photo.png\"", Header(answer, "Content-Disposition"));
        Assert.Equal(
            "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox",
            Header(answer, "Content-Security-Policy"));
        Assert.Equal("cross-origin", Header(answer, "Cross-Origin-Resource-Policy"));
        Assert.Empty(answer.Headers.Vary);
        Assert.False(answer.Headers.Contains("Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task Get_RecordsUsageLikePost()
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.GetAsync("/t/anna" + Photo);

        var record = Assert.Single(server.Edge.Usage.Records);
        Assert.Equal((Guid.Parse(answer.Job()), "anna"), (record.Id, record.Tenant));
        Assert.Equal((200, true, 1), (record.Status, record.IsBillable, record.Results));
        Assert.Equal((ImageFormat.Png, 200L, 40L * 30), (record.Source, record.BytesIn, record.Pixels));
        Assert.Equal(answer.Content.Headers.ContentLength, record.BytesOut);
    }

    [Fact]
    public async Task Get_WhenClientCopyIsCurrent_Returns304()
    {
        var made = 0;
        await using var server = await ImageUrlServer.StartAsync((request, _) =>
        {
            Interlocked.Increment(ref made);
            return Task.FromResult(Converters.Success(request));
        });
        using var first = await server.GetAsync(Photo);

        using var byTag = await server.GetAsync(Photo, ("If-None-Match", first.Headers.ETag!.ToString()));
        using var byTime = await server.GetAsync(
            Photo, ("If-Modified-Since", MemorySourceStore.ModifiedAt.ToString("R")));
        using var older = await server.GetAsync(
            Photo, ("If-Modified-Since", MemorySourceStore.ModifiedAt.AddDays(-1).ToString("R")));
        server.Originals["/photo.png"] = FakeImages.Png(41);
        using var changed = await server.GetAsync(Photo, ("If-None-Match", first.Headers.ETag!.ToString()));

        Assert.Equal(
            [HttpStatusCode.NotModified, HttpStatusCode.NotModified, HttpStatusCode.OK, HttpStatusCode.OK],
            new[] { byTag, byTime, older, changed }.Select(answer => answer.StatusCode));
        Assert.Equal(first.Headers.ETag, byTag.Headers.ETag);
        Assert.Equal(first.Headers.CacheControl, byTag.Headers.CacheControl);
        Assert.NotEqual(first.Headers.ETag, changed.Headers.ETag);
        // Without a cache, only a conversion gives the ETag that the response to If-Modified-Since needs.
        Assert.Equal(4, made);
        Assert.Equal([200, 304, 200, 200, 200], server.Edge.Usage.Records.Select(record => record.Status));
    }

    [Fact]
    public async Task Head_ReturnsGetHeadersWithoutBody()
    {
        await using var server = await ImageUrlServer.StartAsync();
        using var got = await server.GetAsync(Photo);

        using var answer = await server.SendAsync(HttpMethod.Head, Photo, Cancel);

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.NotNull(got.Headers.ETag);
        Assert.Equal(got.Headers.ETag, answer.Headers.ETag);
        Assert.Equal(got.Content.Headers.ContentLength, answer.Content.Headers.ContentLength);
        Assert.Empty(await answer.TextAsync());
    }

    [Fact]
    public async Task Options_ListsAllowedMethods()
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.SendAsync(HttpMethod.Options, Photo, Cancel);

        Assert.Equal(HttpStatusCode.NoContent, answer.StatusCode);
        Assert.Equal(["GET", "HEAD", "OPTIONS"], answer.Content.Headers.Allow);
    }

    [Theory]
    [InlineData("/unsafe/nothing:1/plain/local:///photo.png", 404, "not-found")]
    [InlineData("/unsafe/w:none/plain/local:///photo.png", 404, "not-found")]
    [InlineData("/unsafe/exp:1/plain/local:///photo.png", 404, "not-found")]
    [InlineData("/unsafe/plain/local:///none.png", 404, "source-not-found")]
    [InlineData("/unsafe/plain/gs://bucket/photo.png", 404, "source-refused")]
    [InlineData("/unsafe/plain/local:///text.txt", 422, "unsupported-format")]
    [InlineData("/unsafe/plain/local:///empty.png", 422, "empty-body")]
    [InlineData("/unsafe/plain/local:///large.png", 422, "too-many-pixels")]
    public async Task Get_InvalidUrlOrSource_ReturnsUncacheableError(string path, int status, string code)
    {
        await using var server = await ImageUrlServer.StartAsync();
        server.Originals["/text.txt"] = new byte[100];
        server.Originals["/empty.png"] = [];
        server.Originals["/large.png"] = FakeImages.Png(60_000, 60_000);

        using var answer = await server.GetAsync(path);

        await answer.ProblemAsync(status, code);
        Assert.Equal("no-store", answer.Headers.CacheControl!.ToString());
        Assert.Null(answer.Headers.ETag);
    }

    [Theory]
    [InlineData("GET", "/v1/nothing/here", 404)]
    [InlineData("GET", "/v1/images:convert", 405)]
    [InlineData("GET", "/favicon.ico", 404)]
    [InlineData("POST", "/unsafe/plain/local:///photo.png", 404)]
    [InlineData("GET", "/health/ready", 200)]
    [InlineData("GET", "/docs/", 200)]
    public async Task Request_ToOtherEndpoint_IsNotTreatedAsImageUrl(string method, string path, int status)
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.SendAsync(new HttpMethod(method), path, Cancel);

        Assert.Equal(status, (int)answer.StatusCode);
    }

    [Fact]
    public async Task Get_WithAutoFormat_VariesByAcceptHeader()
    {
        var rules = new ImageUrlRules { AutoFormats = [ImageFormat.Avif, ImageFormat.Webp] };
        await using var server = await ImageUrlServer.StartAsync(Converters.Echo, ImageUrlServer.With(rules));

        using var modern = await server.GetAsync(Photo, ("Accept", "image/avif,image/webp,*/*"));
        using var plain = await server.GetAsync(Photo, ("Accept", "*/*"));
        using var named = await server.GetAsync(Photo + "@jpg", ("Accept", "image/webp"));

        Assert.Equal(
            ["image/avif", "image/png", "image/jpeg"],
            new[] { modern, plain, named }.Select(answer => answer.Content.Headers.ContentType!.MediaType));
        Assert.Equal(["Accept"], modern.Headers.Vary);
        Assert.Equal(["Accept"], plain.Headers.Vary);
        Assert.Empty(named.Headers.Vary);
    }

    [Fact]
    public async Task Get_WithClientHints_UsesHintedWidth()
    {
        await using var server = await ImageUrlServer.StartAsync(("Pictures:ClientHints", "true"));

        using var hinted = await server.GetAsync(
            "/unsafe/plain/local:///photo.png", ("Sec-CH-Width", "30"), ("Sec-CH-DPR", "2"));
        using var named = await server.GetAsync("/unsafe/w:7/dpr:1/plain/local:///photo.png", ("Sec-CH-Width", "30"));

        Assert.Equal("width=30&format=png&metadata=copyright", await hinted.TextAsync());
        Assert.Contains("Sec-CH-Width", hinted.Headers.Vary);
        Assert.Equal("width=7&format=png&metadata=copyright", await named.TextAsync());
        Assert.Empty(named.Headers.Vary);
    }

    [Fact]
    public async Task Get_RawOrSkipped_ReturnsSourceUnchanged()
    {
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Failing(ConversionFailure.Damaged), ImageUrlServer.SigningPair);
        server.Originals["/text.txt"] = "<svg/>"u8.ToArray();

        using var raw = await server.GetAsync(ImageUrlServer.Sign("/raw:1/plain/local:///text.txt"));
        using var skipped = await server.GetAsync("/unsafe/skp:png/w:5/plain/local:///photo.png");
        using var other = await server.GetAsync("/unsafe/skp:png/w:5/plain/local:///photo.png@jpg");

        Assert.Equal("<svg/>", await raw.TextAsync());
        Assert.Equal("image/svg+xml", raw.Content.Headers.ContentType!.MediaType);
        Assert.Equal(FakeImages.Png(), await skipped.Content.ReadAsByteArrayAsync(Cancel));
        await other.ProblemAsync(422, "damaged");
    }

    [Fact]
    public async Task Get_WhenSourceIsMissing_ReturnsUncacheableFallback()
    {
        await using var server = await ImageUrlServer.StartAsync(("Pictures:Fallback", "local:///photo.png"));

        using var answer = await server.GetAsync("/unsafe/w:5/plain/local:///none.png");
        using var wrong = await server.GetAsync("/unsafe/nothing:5/plain/local:///none.png");

        Assert.Equal("width=5&format=png&metadata=copyright", await answer.TextAsync());
        Assert.Equal("no-store", answer.Headers.CacheControl!.ToString());
        await wrong.ProblemAsync(404, "not-found");
    }

    [Fact]
    public async Task Get_WhenSvgIsMissing_ReturnsRasterFallback()
    {
        await using var server = await ImageUrlServer.StartAsync(("Pictures:Fallback", "local:///photo.png"));

        using var answer = await server.GetAsync("/unsafe/f:svg/plain/local:///none.svg");

        Assert.Equal("format=png&or-source=true", await answer.TextAsync());
    }

    [Theory]
    [InlineData("fn:caf%C3%A9", "", "inline; filename=\"caf_.png\"; filename*=UTF-8''caf%C3%A9.png")]
    [InlineData("att:1", "@jpg", "attachment; filename=\"photo.jpg\"")]
    public async Task Get_WithFilenameOrAttachment_SetsContentDisposition(string option, string format, string told)
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.GetAsync($"/unsafe/{option}/plain/local:///photo.png{format}");

        Assert.Equal(told, Header(answer, "Content-Disposition"));
    }

    [Fact]
    public async Task Get_WhenProxyMergesSlashes_ReturnsSameImage()
    {
        await using var server = await ImageUrlServer.StartAsync();
        using var client = await RawClient.ConnectAsync(server.Edge);

        await client.SendAsync(
            "GET http://example.org/unsafe/w%3A5/plain/local:/photo.png HTTP/1.1\r\n"
            + "Host: example.org\r\nConnection: close\r\n\r\n");
        var answer = await client.ReadToEndAsync();

        Assert.StartsWith("HTTP/1.1 200", answer, StringComparison.Ordinal);
        Assert.EndsWith("width=5&format=png&metadata=copyright", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cors_ForAllowedOrigin_AllowsGetAndPost()
    {
        const string site = "https://shop.example";
        await using var server = await ImageUrlServer.StartAsync(("Pictures:AllowOrigins:0", site));

        using var got = await server.GetAsync(Photo, ("Origin", site));
        using var posted = await server.Edge.ConvertAsync("?width=5", null, ("Origin", site));
        using var asked = await server.SendAsync(
            HttpMethod.Options, EdgeServer.ConvertPath, Cancel, ("Origin", site),
            ("Access-Control-Request-Method", "POST"), ("Access-Control-Request-Headers", "authorization"));
        using var foreign = await server.GetAsync(Photo, ("Origin", "https://other.example"));

        Assert.Equal(site, Header(got, "Access-Control-Allow-Origin"));
        Assert.Equal(site, Header(posted, "Access-Control-Allow-Origin"));
        Assert.Equal(HttpStatusCode.NoContent, asked.StatusCode);
        Assert.Equal("authorization", Header(asked, "Access-Control-Allow-Headers"));
        Assert.Equal(site, Header(foreign, "Access-Control-Allow-Origin"));
    }

    [Theory]
    [InlineData("*", "", "*", "")]
    [InlineData("https://shop.example", "", "https://shop.example", "")]
    [InlineData("https://shop.example", "https://blog.example", "", "Origin")]
    public async Task Get_WithoutOrigin_ReturnsCorsHeadersThatAreSafeToCache(
        string first, string second, string allowed, string vary)
    {
        var settings = new[] { first, second }.Where(site => site.Length > 0)
            .Select((site, at) => ($"Pictures:AllowOrigins:{at}", site)).ToArray();
        await using var server = await ImageUrlServer.StartAsync(settings);

        using var answer = await server.GetAsync(Photo);

        Assert.Equal(allowed, Header(answer, "Access-Control-Allow-Origin"));
        Assert.Equal(vary, Header(answer, "Vary"));
    }

    [Fact]
    public async Task Get_RawImageInUnsupportedFormat_UsesMediaTypeOfExtension()
    {
        await using var server = await ImageUrlServer.StartAsync(ImageUrlServer.SigningPair);
        server.Originals["/logo.svg"] = "<svg/>"u8.ToArray();

        using var answer = await server.GetAsync(ImageUrlServer.Sign("/raw:1/plain/local:///logo.svg"));

        Assert.Equal("image/svg+xml", answer.Content.Headers.ContentType!.MediaType);
        Assert.Equal("inline; filename=\"logo.svg\"", Header(answer, "Content-Disposition"));
    }

    private static string Header(HttpResponseMessage answer, string name) =>
        answer.Headers.TryGetValues(name, out var values) || answer.Content.Headers.TryGetValues(name, out values)
            ? string.Join(", ", values)
            : "";
}
