using System.Diagnostics;
using System.Globalization;

namespace Millrace.Engines.Swift;

/// <summary>
/// Runs OpenStack Swift with its S3 API: a proxy, storage nodes that each hold a full replica, and the memcached server
/// that the proxy requires. All processes are killed when this object is disposed or the current process exits.
/// </summary>
public sealed class SwiftCluster : IAsyncDisposable
{
    /// <summary>The access key of the only user.</summary>
    public const string AccessKey = "test:tester";

    /// <summary>The secret key of the only user.</summary>
    public const string SecretKey = "testing";

    private const int PortsEach = 10;

    private readonly string _folder;
    private readonly string _pythonPath = SwiftPackage.PythonPath();
    private readonly int _port;
    private readonly EngineHost _host;
    private readonly IReadOnlyList<EngineHost> _nodeHosts;
    private readonly ServerProcess _cache;

    private SwiftCluster(string folder, EngineHost host, IReadOnlyList<EngineHost> nodeHosts)
    {
        (_host, _nodeHosts) = (host, nodeHosts);
        var nodes = nodeHosts.Count;
        (_folder, _port) = (folder, FreePort.TakeRange((nodes + 1) * PortsEach));
        Directory.CreateDirectory(Path.Combine(folder, "log"));
        _cache = Server("memcached", Cache(), host, [_port + 1]);
        Proxy = Server("proxy", Script("proxy"), host, [_port]);
        Nodes = [.. Enumerable.Range(1, nodes).Select(Node)];
    }

    /// <summary>The S3 endpoint. It uses path-style addressing and the region us-east-1.</summary>
    public Uri Endpoint => new($"http://{_host.Address}:{_port}");

    /// <summary>The proxy server, which handles all client requests.</summary>
    public ServerProcess Proxy { get; }

    /// <summary>The storage nodes.</summary>
    public IReadOnlyList<ServerProcess> Nodes { get; }

    /// <summary>Starts a cluster and waits until it is ready. Three nodes take about 5 seconds on two cores.</summary>
    /// <param name="folder">The directory for this cluster's data and logs. Created if missing.</param>
    /// <param name="nodes">The number of storage nodes, from 1 to 9. Every node stores every object.</param>
    /// <param name="cancellationToken">Cancels the wait and kills the started processes.</param>
    /// <exception cref="FileNotFoundException">Swift is not installed. The message has the install command.</exception>
    /// <exception cref="TimeoutException">A step took over a minute. The message has the end of the log.</exception>
    public static Task<SwiftCluster> StartAsync(string folder, int nodes, CancellationToken cancellationToken) =>
        StartAsync(folder, EngineHost.Loopback, EngineHost.Here(nodes), cancellationToken);

    /// <summary>Starts a cluster with the proxy and the storage nodes on the given hosts.</summary>
    public static async Task<SwiftCluster> StartAsync(
        string folder, EngineHost proxy, IReadOnlyList<EngineHost> nodes, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes.Count, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes.Count, 9);
        var cluster = new SwiftCluster(Path.GetFullPath(folder), proxy, nodes);
        try
        {
            await cluster.StartAllAsync(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Resumes or restarts all nodes and restarts the proxy. Without a restart, the proxy would avoid recently failed
    /// nodes for a few seconds, and the next injected fault would leave two nodes unavailable.
    /// </summary>
    /// <exception cref="TimeoutException">A start took over a minute. The message has the end of the log.</exception>
    public async Task RecoverAsync()
    {
        foreach (var node in Nodes)
        {
            if (node.IsRunning) node.Resume();
            else await node.StartAsync(CancellationToken.None);
        }
        await Proxy.KillIfRunningAsync();
        await Proxy.StartAsync(CancellationToken.None);
    }

    /// <summary>Kills all processes of the cluster and waits for them to exit.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var server in Nodes.Append(Proxy).Append(_cache)) await server.DisposeAsync();
    }

    private async Task StartAllAsync(CancellationToken cancellationToken)
    {
        var init = Script(
            "init", [Number(_port), _host.Address, .. _nodeHosts.Select(node => node.Address)]);
        (await ChildProcess.RunAsync(init)).EnsureSuccess("Building the Swift rings");
        await Task.WhenAll(Nodes.Append(Proxy).Append(_cache).Select(server => server.StartAsync(cancellationToken)));
    }

    private ServerProcess Node(int number)
    {
        var first = _port + PortsEach * number;
        var host = _nodeHosts[number - 1];
        return Server($"node{number}", Script("node", Number(number)), host, [first, first + 1, first + 2]);
    }

    private ServerProcess Server(string name, ProcessStartInfo start, EngineHost host, int[] ports) =>
        new($"Swift's {name}", start, Path.Combine(_folder, "log", name + ".log")) { Host = host, Ports = ports };

    private ProcessStartInfo Script(string verb, params string[] arguments)
    {
        var script = Path.Combine(AppContext.BaseDirectory, "Swift", "swift_server.py");
        var start = new ProcessStartInfo("/usr/bin/python3", [script, verb, _folder, .. arguments])
        {
            WorkingDirectory = _folder,
        };
        start.Environment.Clear();
        start.Environment["PATH"] = "/usr/bin:/bin";
        start.Environment["LANG"] = "C.UTF-8";
        start.Environment["PYTHONPATH"] = _pythonPath;
        start.Environment["PYTHONDONTWRITEBYTECODE"] = "1";
        return start;
    }

    private ProcessStartInfo Cache()
    {
        var start = new ProcessStartInfo(
            SwiftPackage.MemcachedProgram(), ["-l", _host.Address, "-p", Number(_port + 1), "-U", "0", "-m", "16"])
        {
            WorkingDirectory = _folder,
        };

        // memcached runs as root only if the user is given explicitly.
        if (Environment.UserName == "root") start.ArgumentList.Add("-u");
        if (Environment.UserName == "root") start.ArgumentList.Add("root");
        return start;
    }

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}
