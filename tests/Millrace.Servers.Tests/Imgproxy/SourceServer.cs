using Millrace.Testing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>An <c>imgproxy</c> command with a result cache, and an origin that is also its S3 endpoint.</summary>
public sealed class SourceServer : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _cache = new();

    internal Origin Origin { get; private set; } = null!;

    internal ImgproxyProcess Imgproxy { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Origin = await Origin.StartAsync();
        Imgproxy = await ImgproxyProcess.StartAsync($"""
            IMGPROXY_BIND=127.0.0.1:0
            IMGPROXY_WORKERS=1
            IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true
            IMGPROXY_USE_S3=true
            IMGPROXY_S3_ENDPOINT={Origin.Address}
            AWS_ACCESS_KEY_ID=key
            AWS_SECRET_ACCESS_KEY=secret
            AWS_EC2_METADATA_DISABLED=true
            Pictures__Cache__Folder={_cache.Path}
            Pictures__Cache__FreeBytesMin=0
            """);
    }

    /// <summary>Adds or replaces a file of the origin, and returns its URL.</summary>
    public string Put(string path, byte[] file, string etag = "\"1\"")
    {
        Origin.Handlers[path] = async context =>
        {
            var headers = context.Response.Headers;
            (headers.ETag, headers.LastModified) = (etag, DateTimeOffset.UnixEpoch.ToString("R"));
            (headers.CacheControl, headers.ContentLength) = ("max-age=3600", file.Length);
            await context.Response.Body.WriteAsync(file, context.RequestAborted);
        };
        return Origin.Address + path;
    }

    public async ValueTask DisposeAsync()
    {
        if (Imgproxy is not null) await Imgproxy.DisposeAsync();
        if (Origin is not null) await Origin.DisposeAsync();
    }

    public void Dispose() => _cache.Dispose();
}
