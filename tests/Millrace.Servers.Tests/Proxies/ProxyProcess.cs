using System.Diagnostics;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>The process of a real proxy that runs a sample configuration.</summary>
internal sealed class ProxyProcess : IAsyncDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly ProxySample _sample;
    private readonly SampleInstaller _installer;
    private ServerProcess? _process;

    /// <param name="upstream">The host and port to which the proxy connects.</param>
    /// <param name="second">Those of the second edge, if they differ.</param>
    public ProxyProcess(ProxySample sample, string upstream, GeneratedRegion? region = null, string? second = null)
    {
        var port = FreePort.TakeRange(2);
        _sample = sample;
        _installer = new(_folder, port, port + 1, upstream) { Region = region, SecondUpstream = second ?? upstream };
        var scheme = sample is ProxySample.CachingNginx or ProxySample.CachingVarnish ? "http" : "https";
        Address = new Uri($"{scheme}://127.0.0.1:{port}");
    }

    public Uri Address { get; }

    /// <summary>The certificate in PEM format, or null for a proxy without TLS.</summary>
    public string? Certificate => Address.Scheme == "https" ? File.ReadAllText(_folder["proxy.pem"]) : null;

    private string LogPath => _folder["proxy.log"];

    public Task StartAsync()
    {
        var command = _installer.Install(_sample);
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            Environment = { ["XDG_CONFIG_HOME"] = _folder.Path, ["XDG_DATA_HOME"] = _folder.Path },
        };
        _process = new($"{_sample}", start, LogPath) { Ports = [Address.Port] };
        return _process.StartAsync(Cancel);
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
        if (_process is not null) await _process.DisposeAsync();
        _folder.Dispose();
    }
}
