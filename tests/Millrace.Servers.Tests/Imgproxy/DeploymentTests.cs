using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>
/// Starts the <c>imgproxy</c> command with the environments of real deployments. Only ports and paths differ.
/// </summary>
public sealed class DeploymentTests
{
    private const string Key = "a1b2c3d4";
    private const string Salt = "0f1e2d3c";

    private static readonly (string, string) Bearer = ("Authorization", "Bearer open-sesame");

    [Fact]
    public async Task Supabase_ServesUnsignedLocalFilesAndPassesItsHealthCheck()
    {
        using var storage = new TemporaryDirectory();
        var environment = $"""
            IMGPROXY_BIND=127.0.0.1:{FreePort.Take()}
            IMGPROXY_LOCAL_FILESYSTEM_ROOT=/
            IMGPROXY_USE_ETAG=true
            IMGPROXY_ENABLE_WEBP_DETECTION=true
            IMGPROXY_MAX_SRC_RESOLUTION=16.8
            IMGPROXY_MAX_SRC_FILE_SIZE=1000000
            """;
        await using var server = await ImgproxyProcess.StartAsync(environment);
        var photo = Store(Origin.CreateImage(MagickFormat.Jpeg));

        var first = await server.GetAsync(photo);
        Assert.Equal("200 Jpeg 20x20", first.Image);
        Assert.Equal(304, (await server.GetAsync(photo, ("If-None-Match", first.Headers["ETag"]))).Status);
        Assert.Equal(304, (await server.GetAsync(photo, ("If-Modified-Since", first.Headers["Last-Modified"]))).Status);
        Assert.Equal("200 WebP 20x20", (await server.GetAsync(photo, ("Accept", "image/webp"))).Image);
        Assert.Equal("200 Jpeg 20x20", (await server.GetAsync(photo + "%3Fv=1")).Image);
        Assert.Equal("200 Jpeg 20x20", await ConvertAsync(Origin.CreateImage(MagickFormat.Tiff)));
        Assert.Equal("200 Jpeg 20x20", await ConvertAsync(Origin.CreateImage(MagickFormat.WebP)));
        Assert.Equal("200 Jpeg 20x20", await ConvertAsync(Origin.CreateImage(MagickFormat.Bmp3)));
        Assert.Equal("200 Png 20x20", await ConvertAsync(Origin.CreateImage(MagickFormat.Tiff, "#c838")));
        Assert.Equal("200 Png 20x20", await ConvertAsync(Origin.CreateImage(MagickFormat.WebP, "#c838")));
        Assert.Equal("200 Gif 20x20", await ConvertAsync(CreateAnimation()));
        await AssertSvgPassesThroughAsync(server, Store);
        await AssertSourceErrorsAsync(server, Store);
        await server.GetAsync("/public/width:20/plain/local:///missing-product.jpg");
        await Wait.UntilAsync(
            () => server.Process.Errors.Contains("source local:///missing-product.jpg", StringComparison.Ordinal),
            "the missing source is logged");
        Assert.Equal(0, (await ImgproxyProcess.RunAsync(environment, "health")).ExitCode);
        await AssertOnlyImageUrlsAsync(server, photo);

        // The storage service names its files by version, without an extension.
        string Store(byte[] image) => "/public/height:20/width:20/resizing_type:fill/plain/local://"
            + storage.Write($"stub/{storage.Files.Count}", image);

        async Task<string> ConvertAsync(byte[] image) => (await server.GetAsync(Store(image))).Image;
    }

    [Fact]
    public async Task HelmChart_PassesItsProbesAndRequiresTheSecretAndTheSignature()
    {
        await using var origin = await Origin.StartAsync();
        using var volume = new TemporaryDirectory();
        volume.Write("a.png", Origin.CreateImage(MagickFormat.Png));
        var metrics = $"127.0.0.1:{FreePort.Take()}";
        await using var server = await ImgproxyProcess.StartAsync(CreateHelmEnvironment(volume.Path, metrics));
        const string Photo = "/rs:fit:30:30/plain/local:///a.png";

        foreach (var probe in new[] { "/img/health", "/health", "/img/healthz", "/healthz", "/" })
            Assert.Equal(200, (await server.GetAsync(probe)).Status);
        Assert.Equal("200 Png 30x20", (await server.GetAsync(Sign(Photo), Bearer)).Image);
        Assert.Equal(403, (await server.GetAsync(Sign(Photo))).Status);
        Assert.Equal(403, (await server.SendAsync(HttpMethod.Head, Sign(Photo))).Status);
        Assert.Equal(403, (await server.GetAsync(Sign(Photo), ("Authorization", "Bearer open"))).Status);
        Assert.Equal(403, (await server.GetAsync("/img/unsafe" + Photo, Bearer)).Status);
        Assert.Equal(404, (await server.GetAsync(Sign($"/plain/{origin.Address}/a.png"), Bearer)).Status);
        Assert.Empty(origin.Requests);
        Assert.Contains("millrace_edge", (await server.GetAsync($"http://{metrics}/")).Text, StringComparison.Ordinal);
        var log = server.Process.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonSerializer.Deserialize<JsonElement>(line)).ToList();
        Assert.DoesNotContain(log, entry => entry.GetProperty("LogLevel").GetString() == "Information");
        Assert.Contains(log, entry => entry.GetProperty("EventId").GetInt32() == 1091);
        Assert.DoesNotContain(log, entry => entry.GetProperty("EventId").GetInt32() == 1090);
    }

    [Fact]
    public async Task Dokploy_ServesMoreConnectionsThanMaxClients()
    {
        await using var server = await ImgproxyProcess.StartAsync("PORT=0\nIMGPROXY_MAX_CLIENTS=10");

        // Each client keeps its own connection open.
        var clients = Enumerable.Range(0, 20)
            .Select(_ => new HttpClient(new SocketsHttpHandler { UseProxy = false })).ToList();
        var bodies = await Task.WhenAll(clients.Select(client =>
            client.GetStringAsync(new Uri(server.Address, "/health"), TestContext.Current.CancellationToken)));
        clients.ForEach(client => client.Dispose());

        Assert.All(bodies, Assert.NotEmpty);
    }

    // The chart lists every switch, and Kubernetes adds variables for the chart's service.
    private static string CreateHelmEnvironment(string volume, string metrics) => $"""
        PORT=0
        IMGPROXY_KEY={Key}
        IMGPROXY_SALT={Salt}
        IMGPROXY_SECRET=open-sesame
        IMGPROXY_PATH_PREFIX=/img/
        IMGPROXY_HEALTH_CHECK_PATH=healthz
        IMGPROXY_PROMETHEUS_BIND={metrics}
        IMGPROXY_LOCAL_FILESYSTEM_ROOT={volume}
        IMGPROXY_READ_TIMEOUT=10
        IMGPROXY_WRITE_TIMEOUT=30
        IMGPROXY_DOWNLOAD_TIMEOUT=300
        IMGPROXY_CONCURRENCY=1
        IMGPROXY_MAX_CLIENTS=100
        IMGPROXY_LOG_FORMAT=json
        IMGPROXY_LOG_LEVEL=warn
        IMGPROXY_SO_REUSEPORT=false
        IMGPROXY_USE_ETAG=false
        IMGPROXY_IGNORE_SSL_VERIFICATION=false
        IMGPROXY_DEVELOPMENT_ERRORS_MODE=false
        IMGPROXY_JPEG_PROGRESSIVE=false
        IMGPROXY_ENFORCE_WEBP=false
        IMGPROXY_ENABLE_VIDEO_THUMBNAILS=false
        IMGPROXY_SERVICE_HOST=10.0.0.1
        IMGPROXY_SERVICE_PORT_HTTP=80
        IMGPROXY_PORT=tcp://10.0.0.1:80
        IMGPROXY_PORT_80_TCP_ADDR=10.0.0.1
        """;

    // Supabase Storage responds with 400 and its own message if the body contains one of these phrases.
    private static async Task AssertSourceErrorsAsync(ImgproxyProcess server, Func<byte[], string> store)
    {
        var png = Origin.CreateImage(MagickFormat.Png);
        using var large = new MagickImage(MagickColors.White, 4_200, 4_200);
        (byte[] Source, string Phrase)[] cases =
        [
            ("This is not an image."u8.ToArray(), "Source image type not supported"),
            ([], "Source image type not supported"),
            (png[..(png.AsSpan().IndexOf("IDAT"u8) + 8)], "Image is not compatible with "),
            (large.ToByteArray(MagickFormat.Jpeg), "Source image resolution is too big"),
            ([.. png, .. new byte[1_000_000]], "Source image file is too big"),
        ];
        foreach (var (source, phrase) in cases)
        {
            var reply = await server.GetAsync(store(source));
            Assert.Contains(phrase, reply.Text, StringComparison.Ordinal);
            Assert.Equal((422, "application/problem+json"), (reply.Status, reply.Headers["Content-Type"]));
        }
    }

    private static async Task AssertSvgPassesThroughAsync(ImgproxyProcess server, Func<byte[], string> store)
    {
        var url = store(Encoding.UTF8.GetBytes(
            """<svg xmlns="http://www.w3.org/2000/svg" width="60" height="40"><script>alert(1)</script></svg>"""));
        var svg = await server.GetAsync(url, ("Accept", "image/webp"));

        Assert.Equal("image/svg+xml", svg.Headers["Content-Type"]);
        Assert.DoesNotContain("alert", svg.Text, StringComparison.Ordinal);
        Assert.Equal("200 Png 20x20", (await server.GetAsync(url + "@png")).Image);
    }

    // The server has no API keys, so anyone could use any other route.
    private static async Task AssertOnlyImageUrlsAsync(ImgproxyProcess server, string image)
    {
        foreach (var path in new[] { "/v1/images:convert", "/v1/images:info", "/v1/jobs" })
            Assert.Equal(404, (await server.SendAsync(HttpMethod.Post, path)).Status);
        var info = "/info/public" + image[image.IndexOf("/plain", StringComparison.Ordinal)..];
        foreach (var path in new[] { "/metrics", "/docs", "/v1/service", info, "/t/other" + image })
            Assert.Equal(404, (await server.GetAsync(path)).Status);
    }

    private static string Sign(string path)
    {
        byte[] message = [.. System.Convert.FromHexString(Salt), .. Encoding.UTF8.GetBytes(path)];
        var signature = HMACSHA256.HashData(System.Convert.FromHexString(Key), message);
        return $"/img/{Base64Url.EncodeToString(signature)}{path}";
    }

    private static byte[] CreateAnimation()
    {
        using var frames = new MagickImageCollection();
        frames.Add(new MagickImage(MagickColors.Red, 60, 40));
        frames.Add(new MagickImage(MagickColors.Blue, 60, 40));
        return frames.ToByteArray(MagickFormat.Gif);
    }
}
