using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Millrace.Engines;
using Millrace.Region.Hosts;
using Millrace.Region.Running;

namespace Millrace.Drills.Hosts;

/// <summary>
/// Runs HAProxy in front of the edges, in the clients' network namespace. It removes an edge after two failed
/// <c>/health/ready</c> checks and never retries a request.
/// </summary>
internal sealed class HaProxy : IAsyncDisposable
{
    private const string Program = "/usr/sbin/haproxy";
    private const string Backend = "edges";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly EngineThread _thread = new();
    private readonly string _control;
    private Process? _process;

    private HaProxy(Uri address, string control) => (Address, _control) = (address, control);

    /// <summary>The URL that clients connect to.</summary>
    public Uri Address { get; }

    /// <summary>Starts HAProxy and waits until it reports every edge as ready.</summary>
    /// <param name="folder">Directory for the configuration and log.</param>
    /// <exception cref="TimeoutException">An edge did not become ready in time.</exception>
    public static async Task<HaProxy> StartAsync(
        IReadOnlyList<RoleProcess> edges, string folder, CancellationToken cancellationToken)
    {
        var port = FreePort.Take(new Random(RandomNumberGenerator.GetInt32(int.MaxValue)));
        var address = new Uri(
            string.Create(CultureInfo.InvariantCulture, $"http://{HostNetwork.ClientAddress}:{port}"));
        var balancer = new HaProxy(address, Path.Combine(folder, "haproxy.sock"));
        try
        {
            var settings = Path.Combine(folder, "haproxy.cfg");
            await File.WriteAllTextAsync(settings, balancer.Settings(edges), cancellationToken);
            balancer._process = await balancer._thread.StartAsync(
                new ProcessStartInfo(Program, ["-db", "-f", settings]), Path.Combine(folder, "haproxy.log"));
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

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false }) _process.Kill();
        if (_process is not null) await _process.WaitForExitAsync();
        _process?.Dispose();
        _thread.Dispose();
    }

    private string Settings(IReadOnlyList<RoleProcess> edges)
    {
        var text = new StringBuilder($"""
            global
              stats socket {_control} mode 600 level user
            defaults
              mode http
              timeout connect 2s
              timeout client 60s
              timeout server 60s
              retries 0
            frontend clients
              bind {Address.Authority}
              default_backend {Backend}
            backend {Backend}
              balance roundrobin
              option httpchk GET /health/ready
              default-server check inter 500ms fall 2 rise 1

            """);
        foreach (var edge in edges)
            text.Append(CultureInfo.InvariantCulture, $"  server {edge.Name} {edge.Start.Address.Authority}\n");
        return text.ToString();
    }

    // Returns a status such as "UP", "DOWN" or "UP 1/2", or an empty string until the control socket is open.
    private async Task<string> StateAsync(string edge, CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(_control), cancellationToken);
            await using var stream = new NetworkStream(socket);
            await stream.WriteAsync("show stat\n"u8.ToArray(), cancellationToken);
            using var reader = new StreamReader(stream);
            var lines = (await reader.ReadToEndAsync(cancellationToken)).Split('\n');
            var column = lines[0].Split(',').IndexOf("status");
            return lines.Single(line => line.StartsWith($"{Backend},{edge},", StringComparison.Ordinal))
                .Split(',')[column];
        }
        catch (SocketException)
        {
            return "";
        }
    }
}
