using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>Tests that the caching proxies open the path of signed uploads, and no other part of the API.</summary>
public sealed class ProxyUploadTests(ImageService images) : IClassFixture<ImageService>
{
    private const string Upload = "/v1/signed-uploads?token=a&upload=b";

    private static readonly string[] Methods = ["PUT", "POST", "PATCH", "HEAD", "HEAD", "DELETE", "OPTIONS"];

    private static readonly string[] OtherTargets =
    [
        "/v1/originals?token=a", "/v1/signed-uploads/a?token=a", "/v1/signed-uploads2?token=a",
        "/v1/signed-uploads/../originals?token=a", "/v1/originals?a=/v1/signed-uploads?",
    ];

    [Theory]
    [InlineData(ProxySample.CachingNginx)]
    [InlineData(ProxySample.CachingVarnish)]
    public async Task SignedUpload_WithEachMethod_IsForwardedAndNotCached(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        var methods = new ConcurrentQueue<string>();
        proxy.Upstream.Override = context =>
        {
            methods.Enqueue(context.Request.Method);
            context.Response.Headers.CacheControl = "public, max-age=3600";
        };

        foreach (var method in Methods)
        {
            var response = await proxy.SendAsync(new(method), Upload, ("X-Forwarded-Host", "forged.example.com"));
            Assert.Equal((method, 200), (method, response.Status));
        }
        foreach (var target in OtherTargets)
        {
            Assert.Equal(404, (await proxy.GetAsync(target)).Status);
            Assert.InRange((await proxy.SendAsync(HttpMethod.Post, target)).Status, 404, 405);
        }

        Assert.Equal(Methods, methods);
        Assert.All(proxy.Upstream.Requests, request => Assert.Equal(Upload, request.Target));
        Assert.DoesNotContain("forged", proxy.Upstream.Requests.First().Headers, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ProxySample.PackagedNginx)]
    [InlineData(ProxySample.PackagedHaProxy)]
    [InlineData(ProxySample.PackagedCaddy)]
    [InlineData(ProxySample.CachingNginx)]
    [InlineData(ProxySample.CachingVarnish)]
    public async Task SignedUpload_DuringAnOutage_Gets423OnlyWithTus(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        proxy.Upstream.Override = context => context.Abort();

        Assert.InRange((await proxy.SendAsync(HttpMethod.Put, Upload)).Status, 502, 503);
        var resumed = await proxy.SendAsync(HttpMethod.Head, Upload, ("Tus-Resumable", "1.0.0"));
        Assert.Equal((423, "*"), (resumed.Status, resumed.AllowedOrigin));
    }

    // A proxy that waits for the whole body would lose the bytes of a broken request.
    [Theory]
    [InlineData(ProxySample.CachingNginx)]
    [InlineData(ProxySample.CachingVarnish)]
    public async Task SignedUpload_WithALargeBody_IsForwardedBeforeItEnds(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);
        proxy.Upstream.Override = _ => { };
        using var client = new TcpClient(proxy.Address.Host, proxy.Address.Port);
        var head = $"PATCH {Upload} HTTP/1.1\r\nHost: {SampleInstaller.Host}\r\nUser-Agent: {Proxy.UserAgent}\r\n"
            + "Content-Length: 20000000\r\n\r\n";

        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head + new string('a', 40_000)), Cancel);

        await Wait.UntilAsync(() => !proxy.Upstream.Requests.IsEmpty, "the request is forwarded");
        Assert.Contains("Content-Length: 20000000", Assert.Single(proxy.Upstream.Requests).Headers.Split('\n'));
    }
}
