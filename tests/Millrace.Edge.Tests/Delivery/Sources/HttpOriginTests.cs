using System.Globalization;
using System.IO.Compression;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Millrace.Edge.Delivery.Sources;
using Millrace.Engines;

namespace Millrace.Edge.Tests.Delivery.Sources;

/// <summary>Tests the HTTP features that real origins use.</summary>
public sealed class HttpOriginTests
{
    private const string Date = "Wed, 01 Jan 2020 00:00:00 GMT";

    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    public async Task Fetch_EncodedBody_AppliesLimitToDecodedBytes(string encoding)
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            var body = Compress(FakeImages.Png(bytes: GetNumber(context)), encoding);
            (context.Response.Headers.ContentEncoding, context.Response.ContentLength) = (encoding, body.Length);
            return context.Response.Body.WriteAsync(body).AsTask();
        });
        using var sources = new SourceHarness(origin) { Limits = new() { BytesMax = 2_000_000 } };

        var (_, body) = await sources.FetchAsync("/2000000");
        var oversized = await sources.FetchFailureAsync("/2000001");

        Assert.Equal(FakeImages.Png(bytes: 2_000_000), body);
        Assert.Equal(("too-many-bytes", SourceFailure.Rejected), (oversized.Problem.Kind.Code, oversized.Kind));
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    public async Task Fetch_CorruptEncoding_Fails(string encoding)
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            context.Response.Headers.ContentEncoding = encoding;
            return context.Response.Body.WriteAsync(Enumerable.Repeat((byte)0xFF, 100).ToArray()).AsTask();
        });
        using var sources = new SourceHarness(origin);

        Assert.Equal("source-failed", (await sources.FetchFailureAsync("/a")).Problem.Kind.Code);
    }

    [Theory]
    [InlineData("bytes 0-199/200", true)]
    [InlineData("bytes 0-199/201", false)]
    [InlineData("bytes 1-200/201", false)]
    [InlineData("bytes 0-299/300", false)]
    [InlineData("bytes 0-199/*", false)]
    [InlineData(null, false)]
    public async Task Fetch_UnrequestedRange_IsAcceptedOnlyIfItIsTheWholeFile(string? range, bool isAccepted)
    {
        var file = FakeImages.Png(bytes: 200);
        await using var origin = await StubServer.StartAsync(context =>
        {
            (context.Response.StatusCode, context.Response.Headers.ContentRange) = (206, range);
            context.Response.ContentLength = file.Length;
            return context.Response.Body.WriteAsync(file).AsTask();
        });
        using var sources = new SourceHarness(origin);

        Assert.Equal(isAccepted ? file : null, (await sources.FetchAsync("/a")).Body);
    }

    [Fact]
    public async Task Fetch_FollowsTenRedirects()
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            if (GetNumber(context) is > 0 and var left) context.Response.Redirect($"/{left - 1}");
            return Task.CompletedTask;
        });
        using var sources = new SourceHarness(origin);

        await sources.FetchVersionAsync("/10");
        Assert.Equal("source-failed", (await sources.FetchFailureAsync("/11")).Problem.Kind.Code);
    }

    [Fact]
    public async Task Fetch_KeepsCookiesForOneFetchOnly()
    {
        var cookies = new List<string>();
        await using var origin = await StubServer.StartAsync(context =>
        {
            cookies.Add(context.Request.Headers.Cookie.ToString());
            if (context.Request.Path != "/login") return Task.CompletedTask;
            context.Response.Headers.SetCookie = new(["=", "other=1; Domain=example.org", "session=1; Path=/"]);
            context.Response.Redirect("/image");
            return Task.CompletedTask;
        });
        using var sources = new SourceHarness(origin);

        await sources.FetchVersionAsync("/login");
        await sources.FetchVersionAsync("/image");

        Assert.Equal(["", "session=1", ""], cookies);
    }

    [Theory]
    [InlineData("http://127.0.0.1:{0}/my photo.jpg", "/my%20photo.jpg")]
    [InlineData("http://127.0.0.1:{0}/größe.jpg", "/gr%C3%B6%C3%9Fe.jpg")]
    [InlineData("//127.0.0.1:{0}?a=%7e", "/?a=%7e")]
    [InlineData("/%7Ea/猫.jpg?s=%41%2f#top", "/%7Ea/%E7%8C%AB.jpg?s=%41%2f")]
    [InlineData("b c.jpg", "/dir/b%20c.jpg")]
    [InlineData("../b.jpg?s=%7E", "/b.jpg?s=%7E")]
    [InlineData("?s=%7E", "/dir/start?s=%7E")]
    public async Task Fetch_Redirect_RequestsTargetAsWritten(string location, string expected)
    {
        var targets = new List<string>();
        await using var origin = await StubServer.StartAsync(context =>
        {
            targets.Add(GetTarget(context));
            var port = context.Connection.LocalPort.ToString(CultureInfo.InvariantCulture);
            if (targets.Count == 1) context.Response.Redirect(location.Replace("{0}", port, StringComparison.Ordinal));
            return Task.CompletedTask;
        });
        using var sources = new SourceHarness(origin);

        await sources.FetchVersionAsync("/dir/start?from=/x/y");

        Assert.Equal(expected, targets[^1]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Get_PresignedUrlOf8KiB_IsSentByteForByte(bool isBase64)
    {
        string? received = null;
        await using var origin = await StubServer.StartAsync(context =>
        {
            received = GetTarget(context);
            return context.Response.Body.WriteAsync(FakeImages.Png()).AsTask();
        });
        await using var server = await ImageUrlServer.StartAsync();
        var host = origin.WithPort("http://127.0.0.1:{0}");
        var url = (host + "/%7Ea%2fb//%41+(1).png?Signature=%7e%2B%3d|[]&Token=").PadRight(8_192, '/');
        var source = isBase64
            ? System.Buffers.Text.Base64Url.EncodeToString(System.Text.Encoding.ASCII.GetBytes(url))
            : "plain/" + Uri.EscapeDataString(url);

        using var response = await server.GetAsync("/unsafe/w:5/" + source);

        Assert.Equal(200, (int)response.StatusCode);
        Assert.Equal(url[host.Length..], received);
    }

    [Theory]
    [InlineData(400, "source-not-found", "Gone")]
    [InlineData(401, "source-not-found", "Gone")]
    [InlineData(403, "source-not-found", "Gone")]
    [InlineData(404, "source-not-found", "Gone")]
    [InlineData(410, "source-not-found", "Gone")]
    [InlineData(408, "source-failed", "Unavailable")]
    [InlineData(429, "source-failed", "Unavailable")]
    [InlineData(500, "source-failed", "Unavailable")]
    public async Task Fetch_ErrorStatus_IsClassifiedAndReported(int status, string code, string kind)
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            context.Response.StatusCode = status;
            return Task.CompletedTask;
        });
        using var sources = new SourceHarness(origin);

        var failed = await sources.FetchFailureAsync("/a");

        Assert.Equal((code, kind), (failed.Problem.Kind.Code, failed.Kind.ToString()));
        Assert.Contains($"status {status}", failed.Problem.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Wed, 01 Jan 2020 00:01:00 GMT", 60)]
    [InlineData("Tue, 31 Dec 2019 00:00:00 GMT", 0)]
    [InlineData("0", 0)]
    [InlineData(null, null)]
    public async Task Fetch_ReportsExpiresAndMalformedCacheControl(string? expires, int? seconds)
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            var headers = context.Response.Headers;
            (headers.Date, headers.Expires, headers.CacheControl) = (Date, expires, "private; max-age=x");
            return Task.CompletedTask;
        });
        using var sources = new SourceHarness(origin);

        var version = await sources.FetchVersionAsync("/a");

        Assert.Equal(seconds, (int?)version.Lifetime?.TotalSeconds);
        Assert.Equal("private; max-age=x", version.CacheControl);
    }

    [Theory]
    [InlineData("Wed, 01 Jan 2020 00:01:00 GMT", 60)]
    [InlineData(null, 0)]
    public async Task Fetch_NotModified_RenewsLifetimeOnlyWithNewExpires(string? expires, int seconds)
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            (context.Response.Headers.Date, context.Response.Headers.Expires) = (Date, expires);
            return Task.CompletedTask;
        });
        using var sources = new SourceHarness(origin);
        sources.Known = new() { Tag = "\"a\"", Lifetime = TimeSpan.FromHours(1), SaidAt = DateTimeOffset.UnixEpoch };
        sources.Known = sources.Known with { UrlHash = SourceVersion.HashUrl(new(origin.Address + "/a")) };

        var (result, _) = await sources.FetchAsync("/a");

        var version = Assert.IsType<SourceFetchResult.NotModified>(result).Version;
        Assert.Equal(("\"a\"", TimeSpan.FromSeconds(seconds)), (version.Tag, version.Lifetime));
    }

    private static int GetNumber(HttpContext context) =>
        int.Parse(context.Request.Path.Value![1..], CultureInfo.InvariantCulture);

    private static string GetTarget(HttpContext context) =>
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;

    private static byte[] Compress(byte[] bytes, string encoding)
    {
        var output = new MemoryStream();
        using (Stream encoder = encoding == "br"
            ? new BrotliStream(output, CompressionLevel.Fastest)
            : new GZipStream(output, CompressionLevel.Fastest))
        {
            encoder.Write(bytes);
        }
        return output.ToArray();
    }
}
