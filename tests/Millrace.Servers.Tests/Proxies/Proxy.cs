using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>A response from a proxy.</summary>
/// <param name="Cache">The X-Cache header, which the caching samples add.</param>
internal sealed record ProxyResponse(int Status, string? Type, string? Cache, TimeSpan? MaxAge, long Length);

/// <summary>A real proxy that runs a sample configuration in front of the service.</summary>
internal sealed class Proxy : IAsyncDisposable
{
    /// <summary>Distinguishes the tests' requests from the proxy's health checks.</summary>
    public const string UserAgent = "proxy-test";

    private readonly TemporaryDirectory _folder = new();
    private readonly ProxySample _sample;
    private readonly SampleInstaller _installer;
    private readonly HttpClient _client;
    private ServerProcess? _process;

    private Proxy(ProxySample sample, Upstream upstream, GeneratedRegion? region)
    {
        var port = FreePort.TakeRange(2);
        (_sample, Upstream) = (sample, upstream);
        _installer = new SampleInstaller(_folder, port, port + 1, upstream.Authority) { Region = region };
        var scheme = sample is ProxySample.CachingNginx or ProxySample.CachingVarnish ? "http" : "https";
        Address = new Uri($"{scheme}://127.0.0.1:{port}");
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            certificate is X509Certificate2 sent && sent.ExportCertificatePem() == ReadCertificate();
        _client = new HttpClient(handler) { Timeout = Wait.DefaultTimeout };
    }

    public Uri Address { get; }

    public Upstream Upstream { get; }

    /// <summary>The highest HTTP version that the client offers.</summary>
    public Version HttpVersion { get; set; } = System.Net.HttpVersion.Version11;

    private string LogPath => _folder["proxy.log"];

    public static async Task<Proxy> StartAsync(ProxySample sample, ImageService images, GeneratedRegion? region = null)
    {
        var proxy = new Proxy(sample, await Upstream.StartAsync(images.Service.Address), region);
        try
        {
            await proxy.StartProcessAsync();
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
            response.Headers.CacheControl?.MaxAge, (await response.Content.ReadAsByteArrayAsync(Cancel)).Length);
    }

    /// <summary>Waits until the proxy has logged a text.</summary>
    public Task WaitForLogAsync(string text) => Wait.UntilAsync(
        () => File.ReadAllText(LogPath).Contains(text, StringComparison.Ordinal),
        $"{_sample} has logged '{text}'");

    /// <summary>Runs the documented purge command.</summary>
    public async Task PurgeAsync(string path)
    {
        var start = new ProcessStartInfo("sh", ["-ec", _installer.PurgeCommand(_sample)]);
        (start.Environment["path"], start.Environment["no_proxy"]) = (path, "127.0.0.1");
        (await ChildProcess.RunAsync(start)).EnsureSuccess("The purge command");
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        if (_process is not null) await _process.DisposeAsync();
        await Upstream.DisposeAsync();
        _folder.Dispose();
    }

    private string ReadCertificate() => File.ReadAllText(_folder["proxy.pem"]);

    private Task StartProcessAsync()
    {
        var command = _installer.Install(_sample);
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            Environment = { ["XDG_CONFIG_HOME"] = _folder.Path, ["XDG_DATA_HOME"] = _folder.Path },
        };
        _process = new($"{_sample}", start, LogPath) { Ports = [Address.Port] };
        return _process.StartAsync(Cancel);
    }
}
