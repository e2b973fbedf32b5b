using System.Security.Cryptography;
using System.Text.Json;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Imaging.Signing;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests the image metadata endpoints, both for image URLs and for uploaded images.</summary>
public sealed class ImageInfoEndpointTests
{
    [Fact]
    public async Task GetInfo_ReturnsRequestedFieldsAndIsCacheable()
    {
        var asked = default(InfoRequest);
        await using var server = await ImageUrlServer.StartAsync((request, _) =>
        {
            asked = request.Info;
            return Task.FromResult(CreateInfoOutcome(request, new ImageMetadata { Orientation = 3, Blurhash = "abc" }));
        });

        using var answer = await server.GetAsync("/info/unsafe/exif:0/iptc:0/xmp:0/bh:4:3/plain/local:///photo.png");
        using var unchanged = await server.GetAsync(
            "/info/unsafe/exif:0/iptc:0/xmp:0/bh:4:3/plain/local:///photo.png",
            ("If-None-Match", answer.Headers.ETag!.ToString()));

        Assert.Equal("application/json", answer.Content.Headers.ContentType!.MediaType);
        Assert.Equal(
            """{"format":"png","mime_type":"image/png","width":40,"height":30,"orientation":3,"size":200,"""
            + "\"blurhash\":\"abc\"}",
            await answer.TextAsync());
        Assert.Equal("public, max-age=3600", answer.Headers.CacheControl!.ToString());
        Assert.Equal(304, (int)unchanged.StatusCode);
        Assert.Equal((4, 3), (asked.BlurhashX, asked.BlurhashY));
        Assert.True(server.Edge.Usage.Records[0].IsBillable);
    }

    [Fact]
    public async Task GetInfo_WithPrivateOption_IsNotCachedByProxies()
    {
        await using var server = await ImageUrlServer.StartAsync(
            (request, _) => Task.FromResult(CreateInfoOutcome(request, new ImageMetadata())));

        using var answer = await server.GetAsync("/info/unsafe/private:1/plain/local:///photo.png");

        Assert.Equal((200, "max-age=3600, private"), ((int)answer.StatusCode, $"{answer.Headers.CacheControl}"));
    }

    [Fact]
    public async Task GetInfo_WithPage_ReportsWhatTheKernelFoundForThatPage()
    {
        await using var server = await ImageUrlServer.StartAsync((request, _) => Task.FromResult(CreateInfoOutcome(
            request, new ImageMetadata { Width = 10 + request.Info.Page, Height = 7, Pages = 3, PageRotation = 90 })));
        const string options = "/info/unsafe/s:0/f:0/exif:0/iptc:0/xmp:0/pn:1";

        using var first = await server.GetAsync(options + "/plain/local:///photo.png");
        using var third = await server.GetAsync(options + "/pg:2/plain/local:///photo.png");

        Assert.Equal(
            """{"width":12,"height":7,"orientation":0,"page_rotation":90,"pages_number":3}""", await third.TextAsync());
        Assert.NotEqual(first.Headers.ETag, third.Headers.ETag);
    }

    [Theory]
    [InlineData("/info/unsafe/nothing:1/plain/local:///photo.png", 404, "not-found")]
    [InlineData("/info/unsafe/p:1/plain/local:///photo.png", 404, "not-found")]
    [InlineData("/info/unsafe/exp:1/plain/local:///photo.png", 404, "not-found")]
    [InlineData("/info/unsafe/plain/local:///none.png", 404, "source-not-found")]
    [InlineData("/info/unsafe", 404, "not-found")]
    public async Task GetInfo_InvalidUrlOrSource_ReturnsError(string path, int status, string code)
    {
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await server.GetAsync(path);

        await answer.ProblemAsync(status, code);
    }

    [Fact]
    public async Task GetInfo_SignatureExcludesInfoPrefix()
    {
        var pair = new UrlSigningPair("s", "ab", "cd");
        const string path = "/size:1/plain/local:///photo.png";
        await using var strict = await KeyServer.StartAsync(
            ("Pictures:SigningPairs:0:Key", pair.Key), ("Pictures:SigningPairs:0:Salt", pair.Salt));

        using var signed = await strict.Server.GetAsync("/info/" + UrlSignature.Sign(path, pair) + path);
        using var unsigned = await strict.Server.GetAsync("/info/unsafe" + path);

        await signed.ProblemAsync(404, "source-refused");
        await unsigned.ProblemAsync(403, "signature-invalid");
    }

    [Fact]
    public async Task PostInfo_ReturnsMetadataAndHashes()
    {
        await using var server = await EdgeServer.StartAsync(
            (request, _) => Task.FromResult(CreateInfoOutcome(request, new ImageMetadata { Orientation = 1 })));

        using var answer = await server.Client.PostAsync(
            "/v1/images:info?exif=0&iptc=0&xmp=0&calc_hashsums=md5:sha256", FakeImages.Body(),
            TestContext.Current.CancellationToken);
        using var wrong = await server.Client.PostAsync(
            "/v1/images:info?palet=3", FakeImages.Body(), TestContext.Current.CancellationToken);

        using var json = JsonDocument.Parse(await answer.TextAsync());
        Assert.Equal(40, json.RootElement.GetProperty("width").GetInt32());
        Assert.Equal(
            System.Convert.ToHexStringLower(SHA256.HashData(FakeImages.Png())),
            json.RootElement.GetProperty("hashsums").GetProperty("sha256").GetString());
        await wrong.ProblemAsync(400, "bad-parameter");
    }

    private static ConversionOutcome CreateInfoOutcome(ConversionRequest request, ImageMetadata found)
    {
        Assert.Equal(KernelOperation.Inspect, request.Operation);
        var header = new ImageHeader(ImageFormat.Png, 40, 30);
        return ConversionOutcome.From(
            new ConvertedImage(found.ToBytes(), ImageFormat.Jpeg, 40, 30, 1, header, null), default);
    }
}
