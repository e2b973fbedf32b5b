using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ImageMagick;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>Tests the effect of imgproxy's variables on a running <c>imgproxy</c> command.</summary>
public sealed class FeatureTests
{
    private const string Small = "IMGPROXY_BIND=127.0.0.1:0\nIMGPROXY_WORKERS=1\n";

    [Fact]
    public async Task ThumborMount_WithoutAnyKey_IsUnsignedOnlyIfItSaysSo()
    {
        await using var origin = await Origin.StartAsync();
        await using var server = await ImgproxyProcess.StartAsync(Small + $"""
            IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true
            IMGPROXY_ALLOWED_SOURCES={origin.Address}/
            Pictures__Dialects__0__Name=thumbor
            Pictures__Dialects__1__Name=thumbor
            Pictures__Dialects__1__PathPrefix=/open
            Pictures__Dialects__1__AllowUnsigned=true
            """);

        var closed = await server.GetAsync($"/unsafe/30x0/{origin.Address}/a.png");
        var open = await server.GetAsync($"/open/unsafe/30x0/{origin.Address}/a.png");

        Assert.Equal((400, 200), (closed.Status, open.Status));
        await Wait.UntilAsync(
            () => server.Process.Errors.Contains("thumbor has no key", StringComparison.Ordinal), "it warns");
    }

    [Fact]
    public async Task WebSources_UseTheConfiguredSyntaxAgentRedirectsAndFallback()
    {
        await using var origin = await Origin.StartAsync(usesTls: true);
        await using var server = await ImgproxyProcess.StartAsync(Small + $"""
            IMGPROXY_IGNORE_SSL_VERIFICATION=true
            IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true
            IMGPROXY_ALLOWED_SOURCES={origin.Address}/,
            IMGPROXY_USER_AGENT=acme images (v2, eu)
            IMGPROXY_MAX_REDIRECTS=2
            IMGPROXY_MAX_SRC_FILE_SIZE=1024
            IMGPROXY_BASE64_URL_INCLUDES_FILENAME=true
            IMGPROXY_ARGUMENTS_SEPARATOR=,
            IMGPROXY_ENABLE_DEBUG_HEADERS=true
            IMGPROXY_FALLBACK_IMAGE_DATA={System.Convert.ToBase64String(Origin.CreateImage(MagickFormat.Gif))}
            IMGPROXY_FALLBACK_IMAGE_HTTP_CODE=0
            IMGPROXY_FALLBACK_IMAGE_TTL=30
            """);
        var encoded = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(origin.Address + "/a.png"));

        var named = await server.GetAsync($"/_/rs,fit,30,30/{encoded}.jpg/cat.jpg");
        var missing = await server.GetAsync($"/_/w,15/plain/{origin.Address}/missing");
        var again = await server.GetAsync(
            $"/_/w,15/plain/{origin.Address}/missing", ("If-None-Match", missing.Headers["ETag"]));

        Assert.Equal("200 Jpeg 30x20", named.Image);
        Assert.Equal(("60", "20"), (named.Headers["X-Origin-Width"], named.Headers["X-Result-Height"]));
        Assert.StartsWith("/a.png acme images (v2, eu)", origin.Requests.First(), StringComparison.Ordinal);
        Assert.Equal(("404 Gif 15x10", "404 Gif 15x10"), (missing.Image, again.Image));
        Assert.Equal("public, max-age=30", missing.Headers["Cache-Control"]);
        Assert.Equal("200 Png 60x40", (await server.GetAsync($"/_/plain/{origin.Address}/redirect/2")).Image);
        Assert.Equal("502 Gif 60x40", (await server.GetAsync($"/_/plain/{origin.Address}/redirect/3")).Image);
    }

    [Fact]
    public async Task Buckets_AreReadWithTheConfiguredCredentialsUnlessDenied()
    {
        await using var origin = await Origin.StartAsync();
        await using var server = await ImgproxyProcess.StartAsync(Small + CreateBucketEnvironment(origin.Address));

        foreach (var scheme in new[] { "s3", "gs", "abs" })
        {
            Assert.Equal("200 Png 60x40", (await server.GetAsync($"/_/plain/{scheme}://photos/a.png")).Image);
            Assert.Equal(404, (await server.GetAsync($"/_/plain/{scheme}://private/a.png")).Status);
            Assert.Equal(404, (await server.GetAsync($"/_/plain/{scheme}://PRIVATE/a.png")).Status);
        }

        var requests = string.Join('\n', origin.Requests);
        Assert.DoesNotContain("private", requests, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("ExternalId=partner", requests, StringComparison.Ordinal);
        Assert.Matches("/photos/a.png .*Credential=ASSUMED/", requests);
        Assert.Matches("/storage/v1/b/photos/o/a.png .*Bearer ", requests);
        Assert.Matches("/account/photos/a.png .*SharedKey account:", requests);
    }

    [Fact]
    public async Task AllowedSources_ExemptTheFallbackAndAreNotSatisfiedByAQuery()
    {
        using var files = new TemporaryDirectory();
        files.Write("shop/public/a.png", Origin.CreateImage(MagickFormat.Png));
        files.Write("hidden.png", Origin.CreateImage(MagickFormat.Png));
        files.Write("fallback.gif", Origin.CreateImage(MagickFormat.Gif));
        await using var server = await ImgproxyProcess.StartAsync(Small + $"""
            IMGPROXY_LOCAL_FILESYSTEM_ROOT={files.Path}
            IMGPROXY_ALLOWED_SOURCES=local:///*/public/
            IMGPROXY_FALLBACK_IMAGE_URL=local:///fallback.gif
            IMGPROXY_FALLBACK_IMAGE_HTTP_CODE=410
            IMGPROXY_AUTO_JXL=true
            """);

        var negotiated = await server.GetAsync("/_/plain/local:///shop/public/a.png", ("Accept", "image/jxl"));

        Assert.Equal("200 Png 60x40", (await server.GetAsync("/_/plain/local:///shop/public/a.png%3Fv=2")).Image);
        Assert.Equal("410 Gif 60x40", (await server.GetAsync("/_/plain/local:///hidden.png%3F/public/")).Image);
        var hasEncoder = (await server.GetAsync("/_/plain/local:///shop/public/a.png@jxl")).Status == 200;
        Assert.Equal(hasEncoder ? "image/jxl" : "image/png", negotiated.Headers["Content-Type"]);
    }

    [Fact]
    public async Task UnixSocket_IsReplacedOnlyAfterACrash_AndIsCheckedByHealth()
    {
        using var files = new TemporaryDirectory();
        var environment = Small + $"""
            IMGPROXY_BIND={files["socket"]}
            IMGPROXY_NETWORK=unix
            Edge__Serving__DrainDelay=00:00:00
            """;
        var key = files.Write("key", "# Comment\nabcd\n"u8.ToArray());
        await using (await ImgproxyProcess.StartAsync(environment))
            Assert.Equal(2, (await ImgproxyProcess.RunAsync(environment)).ExitCode);
        await using var server = await ImgproxyProcess.StartAsync(environment, "-keypath", key, "-saltpath", key);

        Assert.Equal(0, (await ImgproxyProcess.RunAsync(environment, "health")).ExitCode);
        Assert.DoesNotContain("IMGPROXY_KEY", server.Process.Errors, StringComparison.Ordinal);
        Assert.Empty(server.TemporaryEntries);
        server.Process.Signal(Signals.Terminate);

        Assert.Equal(0, await server.Process.WaitForExitAsync());
        Assert.Empty(server.TemporaryEntries);
        Assert.Equal(1, (await ImgproxyProcess.RunAsync(environment, "health")).ExitCode);
    }

    [Fact]
    public async Task Serve_AppliesTheVariablesButKeepsItsOwnDefaults()
    {
        using var files = new TemporaryDirectory();
        await using var origin = await Origin.StartAsync(usesTls: true);
        await using var service = await ServiceProcess.LaunchAsync("{}", ImgproxyProcess.Parse($"""
            IMGPROXY_WORKERS=1
            IMGPROXY_BIND=127.0.0.1:1
            IMGPROXY_SECRET=open-sesame
            IMGPROXY_PATH_PREFIX=/img
            IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true
            IMGPROXY_FALLBACK_IMAGE_PATH={files.Write("fallback", Origin.CreateImage(MagickFormat.Tiff))}
            """));
        var cancel = TestContext.Current.CancellationToken;

        using var health = await service.Client.GetAsync("/img/health", cancel);
        using var anonymous = await service.Client.GetAsync($"/img/_/plain/{origin.Address}/a.png", cancel);
        service.Client.DefaultRequestHeaders.Authorization = new("Bearer", "open-sesame");
        using var untrusted = await service.Client.GetAsync($"/img/_/plain/{origin.Address}/a.png", cancel);

        Assert.Equal((200, 403), ((int)health.StatusCode, (int)anonymous.StatusCode));
        Assert.Equal("image/tiff", untrusted.Content.Headers.ContentType?.MediaType);
        Assert.Empty(origin.Requests);
        Assert.Contains("IMGPROXY_BIND", service.Process.Errors, StringComparison.Ordinal);
    }

    // If an SDK ignored an endpoint, https_proxy would still keep its request on this machine.
    private static string CreateBucketEnvironment(string url) => $"""
        IMGPROXY_USE_S3=true
        IMGPROXY_S3_ENDPOINT={new Uri(url).Authority}
        IMGPROXY_S3_DENIED_BUCKETS=other, private
        IMGPROXY_S3_ASSUME_ROLE_ARN=arn:aws:iam::123456789012:role/images
        IMGPROXY_S3_ASSUME_ROLE_EXTERNAL_ID=partner
        IMGPROXY_USE_GCS=true
        IMGPROXY_GCS_ENDPOINT={url}/storage/v1/
        IMGPROXY_GCS_KEY={CreateGoogleKey(url)}
        IMGPROXY_GCS_DENIED_BUCKETS=private
        IMGPROXY_USE_ABS=true
        IMGPROXY_ABS_NAME=account
        IMGPROXY_ABS_KEY=a2V5
        IMGPROXY_ABS_ENDPOINT={url}/account
        IMGPROXY_ABS_DENIED_BUCKETS=private
        AWS_ACCESS_KEY_ID=BASE
        AWS_SECRET_ACCESS_KEY=secret
        AWS_ENDPOINT_URL_STS={url}
        AWS_EC2_METADATA_DISABLED=true
        https_proxy={url}
        no_proxy=127.0.0.1
        """;

    private static string CreateGoogleKey(string url)
    {
        using var key = RSA.Create(2048);
        return JsonSerializer.Serialize(new Dictionary<string, string>
        {
            ["type"] = "service_account",
            ["client_email"] = "images@example.com",
            ["private_key"] = key.ExportPkcs8PrivateKeyPem(),
            ["token_uri"] = url + "/token",
        });
    }
}
