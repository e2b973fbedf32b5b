using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;

namespace Millrace.Drills.Hosts;

/// <summary>
/// Runs HAProxy with the packaged configuration in front of the edges, in the clients' network namespace.
/// </summary>
internal sealed class HaProxy : IAsyncDisposable
{
    private const string Program = "/usr/sbin/haproxy";
    private const string Backend = "edges";
    private const string SampleAddress = "edge-1:8080";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _control;
    private ServerProcess? _process;

    private HaProxy(X509Certificate2 certificate, string control) => (Certificate, _control) = (certificate, control);

    /// <summary>The URL that clients connect to.</summary>
    public Uri Address { get; } = new($"https://{HostNetwork.ClientName}");

    /// <summary>The self-signed certificate that clients must trust.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>Starts HAProxy and waits until it reports every edge as ready.</summary>
    /// <exception cref="TimeoutException">An edge did not become ready in time.</exception>
    public static async Task<HaProxy> StartAsync(RunningRegion region, CancellationToken cancellationToken)
    {
        var (edges, folder) = (region.Edges, region.Folder);
        var balancer = new HaProxy(CreateCertificate(folder), Path.Combine(folder, "haproxy.sock"));
        try
        {
            var settings = Path.Combine(folder, "haproxy.cfg");
            await File.WriteAllTextAsync(settings, balancer.Settings(region), cancellationToken);
            var start = new ProcessStartInfo(Program, ["-db", "-f", settings]);
            balancer._process = new("HAProxy", start, Path.Combine(folder, "haproxy.log"));
            await balancer._process.StartAsync(cancellationToken);
            foreach (var edge in edges) await balancer.WaitUntilReadyAsync(edge.Name, cancellationToken);
            return balancer;
        }
        catch
        {
            await balancer.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until HAProxy routes requests to the given edge.</summary>
    /// <exception cref="TimeoutException">The edge did not become ready within 30 s.</exception>
    public async Task WaitUntilReadyAsync(string edge, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (await StateAsync(edge, cancellationToken) != "UP")
        {
            if (TimeProvider.System.GetElapsedTime(start) > Limit)
                throw new TimeoutException($"HAProxy does not report {edge} as ready. See its log next to {_control}.");
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
    }

    /// <summary>Stops routing new requests to the given edge.</summary>
    public Task DisableAsync(string edge, CancellationToken cancellationToken) =>
        SetStateAsync(edge, "maint", cancellationToken);

    /// <summary>Reverses <see cref="DisableAsync"/>, and waits until the edge receives requests.</summary>
    public async Task EnableAsync(string edge, CancellationToken cancellationToken)
    {
        await SetStateAsync(edge, "ready", cancellationToken);
        await WaitUntilReadyAsync(edge, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        Certificate.Dispose();
    }

    private static X509Certificate2 CreateCertificate(string folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        var certificate = new CertificateRequest($"CN={HostNetwork.ClientName}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddYears(1));
        ShippedSettings.WriteSecret(
            Path.Combine(folder, "proxy-with-key.pem"),
            $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        return certificate;
    }

    // Replaces the certificate's path and the servers, and adds a control socket.
    private string Settings(RunningRegion region) => string.Join('\n', [
        .. File.ReadLines(Path.Combine(region.Options.Root, "packaging/proxy/haproxy.cfg"))
            .Select(line => line.Replace("/etc/ssl/millrace", region.Folder, StringComparison.Ordinal))
            .Where(line => !line.Contains("edge-2:", StringComparison.Ordinal))
            .SelectMany(line => line.Contains(SampleAddress, StringComparison.Ordinal)
                ? region.Edges.Select(edge => line
                    .Replace(SampleAddress, edge.Start.Address.Authority, StringComparison.Ordinal)
                    .Replace("edge-1", edge.Name, StringComparison.Ordinal))
                : [line]),
        $"global\n    stats socket {_control} mode 600 level admin\n",
    ]);

    // Returns a status such as "UP", "DOWN" or "UP 1/2", or an empty string until the control socket is open.
    private async Task<string> StateAsync(string edge, CancellationToken cancellationToken)
    {
        try
        {
            var lines = (await RunCommandAsync("show stat", cancellationToken)).Split('\n');
            var column = lines[0].Split(',').IndexOf("status");
            return lines.Single(line => line.StartsWith($"{Backend},{edge},", StringComparison.Ordinal))
                .Split(',')[column];
        }
        catch (SocketException)
        {
            return "";
        }
    }

    private async Task SetStateAsync(string edge, string state, CancellationToken cancellationToken)
    {
        var error = (await RunCommandAsync($"set server {Backend}/{edge} state {state}", cancellationToken)).Trim();
        if (error != "") throw new InvalidOperationException($"HAProxy could not set {edge} to {state}: {error}");
    }

    private async Task<string> RunCommandAsync(string command, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(_control), cancellationToken);
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(command + "\n"), cancellationToken);
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync(cancellationToken);
    }
}
