using System.Security.Cryptography.X509Certificates;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>A response from a proxy.</summary>
/// <param name="Cache">The X-Cache header, which the caching samples add.</param>
internal sealed record ProxyResponse(int Status, string? Type, string? Cache, TimeSpan? MaxAge, long Length)
{
    public string? AllowedOrigin { get; init; }
}

/// <summary>A real proxy that runs a sample configuration in front of the service.</summary>
internal sealed class Proxy : IAsyncDisposable
{
    /// <summary>Distinguishes the tests' requests from the proxy's health checks.</summary>
    public const string UserAgent = "proxy-test";

    private readonly ProxyProcess _process;
    private readonly HttpClient _client;

    private Proxy(ProxySample sample, Upstream upstream, GeneratedRegion? region)
    {
        Upstream = upstream;
        _process = new(sample, upstream.Authority, region);
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            certificate is X509Certificate2 sent && sent.ExportCertificatePem() == _process.Certificate;
        _client = new HttpClient(handler) { Timeout = Wait.DefaultTimeout };
    }

    public Uri Address => _process.Address;

    public Upstream Upstream { get; }

    /// <summary>The highest HTTP version that the client offers.</summary>
    public Version HttpVersion { get; set; } = System.Net.HttpVersion.Version11;

    public static async Task<Proxy> StartAsync(ProxySample sample, ImageService images, GeneratedRegion? region = null)
    {
        var proxy = new Proxy(sample, await Upstream.StartAsync(images.Service.Address), region);
        try
        {
            await proxy._process.StartAsync();
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    public Task<ProxyResponse> GetAsync(string target, params (string Name, string Value)[] headers) =>
        SendAsync(HttpMethod.Get, target, headers);

    public async Task<ProxyResponse> SendAsync(
        HttpMethod method, string target, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(method, Upstream.ExactUrl(Address, target));
        request.Version = HttpVersion;
        request.Headers.Host = SampleInstaller.Host;
        request.Headers.Add("User-Agent", UserAgent);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        using var response = await _client.SendAsync(request, Cancel);
        return new ProxyResponse(
            (int)response.StatusCode, response.Content.Headers.ContentType?.MediaType,
            response.Headers.TryGetValues("X-Cache", out var values) ? values.Single() : null,
            response.Headers.CacheControl?.MaxAge, (await response.Content.ReadAsByteArrayAsync(Cancel)).Length)
        {
            AllowedOrigin =
                response.Headers.TryGetValues("Access-Control-Allow-Origin", out var origins) ? origins.Single() : null,
        };
    }

    public Task WaitForLogAsync(string text) => _process.WaitForLogAsync(text);

    public Task PurgeAsync(string path) => _process.PurgeAsync(path);

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _process.DisposeAsync();
        await Upstream.DisposeAsync();
    }
}
