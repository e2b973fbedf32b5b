using System.Diagnostics;
using System.Globalization;
using Millrace.Engines;

namespace Millrace.Harness.Hosts;

/// <summary>
/// Delays all packets between one host and the rest of a <see cref="HostNetwork"/>. Uses netem if Linux has it.
/// Otherwise, the packets pass through two VDE switches that are joined by wirefilter.
/// </summary>
internal sealed class WideAreaLink : IAsyncDisposable
{
    private const string FarBridge = "far";

    private readonly List<ServerProcess> _processes = [];
    private readonly string _folder;

    private WideAreaLink(string folder) => _folder = folder;

    /// <summary>The name of the tool that delays the packets.</summary>
    public string Mechanism => _processes.Count == 0 ? "netem" : "wirefilter";

    /// <summary>Adds half of the round-trip time to each direction of a host's link.</summary>
    /// <param name="folder">Directory for sockets and the log. Created if missing.</param>
    public static async Task<WideAreaLink> CreateAsync(
        HostNetwork network, string host, TimeSpan roundTrip, string folder)
    {
        Directory.CreateDirectory(folder);
        var link = new WideAreaLink(folder);
        var delayMs = (roundTrip.TotalMilliseconds / 2).ToString(CultureInfo.InvariantCulture);
        try
        {
            var port = network.GetBridgePort(host);
            if (!await TryNetemAsync(port, network.GetHost(host), delayMs)) await link.StartVdeAsync(port, delayMs);
            return link;
        }
        catch
        {
            await link.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the shortest of five TCP handshakes between a host and an HTTP server.</summary>
    public static async Task<TimeSpan> MeasureRoundTripAsync(EngineHost from, Uri server)
    {
        var seconds = double.MaxValue;
        for (var attempt = 0; attempt < 5; attempt++)
        {
            var output = await Shell.RunAsync(
                from, "curl", "-sS", "--noproxy", "*", "-o", "/dev/null", "-w", "%{time_connect}", server.AbsoluteUri);
            seconds = Math.Min(seconds, double.Parse(output, CultureInfo.InvariantCulture));
        }
        return TimeSpan.FromSeconds(seconds);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.DisposeAsync();
    }

    private static async Task<bool> TryNetemAsync(string port, EngineHost host, string delayMs)
    {
        try
        {
            await Shell.RunAsync($"tc qdisc add dev {port} root netem delay {delayMs}ms");
        }
        catch (InvalidOperationException)
        {
            return false;
        }
        await Shell.RunAsync($"tc -n {host.Namespace} qdisc add dev eth0 root netem delay {delayMs}ms");
        return true;
    }

    private async Task StartVdeAsync(string port, string delayMs)
    {
        await Shell.RunAsync(EngineHost.Loopback, "mkfifo", Path.Combine(_folder, "console"));
        await Shell.RunAsync($"ip link add {FarBridge} up type bridge");
        await Shell.RunAsync($"ip link set {port} master {FarBridge}");
        foreach (var bridge in new[] { HostNetwork.Bridge, FarBridge })
        {
            await Shell.RunAsync($"ip tuntap add {bridge}-tap mode tap");
            await Shell.RunAsync($"ip link set {bridge}-tap master {bridge} up");
            var sockets = Path.Combine(_folder, bridge);
            await StartAsync(
                ["vde_switch", "--tap", $"{bridge}-tap", "--sock", sockets], () => File.Exists($"{sockets}/ctl"));
        }
        var plugs = $"{Path.Combine(_folder, HostNetwork.Bridge)}:{Path.Combine(_folder, FarBridge)}";
        await StartAsync(["wirefilter", "--vde-plug", plugs, "--delay", delayMs], isReady: () => true);
    }

    // The VDE programs exit at the end of their standard input, so they read from a FIFO that never ends.
    private Task StartAsync(string[] command, Func<bool> isReady)
    {
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" 0<>console", "sh", .. command])
        {
            WorkingDirectory = _folder,
        };
        var log = Path.Combine(_folder, "vde.log");
        var process = new ServerProcess(command[0], start, log) { IsReadyAsync = _ => Task.FromResult(isReady()) };
        _processes.Add(process);
        return process.StartAsync(CancellationToken.None);
    }
}
