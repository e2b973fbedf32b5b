using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>One region on one simulated host: a broker, an object store, a usage ledger, edges and a worker.</summary>
internal sealed class DataPlane(EngineHost host, RegionOptions shared) : IAsyncDisposable
{
    private const int EdgeCount = 2;

    // Below the range from which the engines take their ports.
    private const int EdgePort = 8080;
    private const int InternalPort = 9000;
    private const int WorkerPort = 9100;

    private readonly string _folder = Path.Combine(shared.Folder, host.Name);
    private readonly Dictionary<string, RoleProcess> _running = [];
    private List<RoleStart> _roles = [];
    private bool _isDisposed;

    public string Name => host.Name;

    public EngineHost Host => host;

    public RegionEngines Engines { get; } = new();

    /// <summary>The public URLs of the edges. The first is the region's public URL.</summary>
    public IReadOnlyList<Uri> Edges { get; } =
        [.. Enumerable.Range(0, EdgeCount).Select(number => GetUrl(host, EdgePort + number))];

    /// <summary>The secret that edges and workers share, which is all that a worker has.</summary>
    public string ClusterSecret { get; } = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));

    /// <summary>The credential with which the edges read the feed.</summary>
    public string FeedCredential { get; private set; } = "";

    /// <summary>Searches the bucket and the edges' caches. The region must have been configured.</summary>
    public TraceSearch Search => field ??= new(Engines.Store!, _roles.Take(EdgeCount).ToDictionary(
        edge => edge.Name, edge => Path.Combine(_folder, edge.Name, ShippedSettings.EdgeCache)));

    private string Secrets => Path.Combine(_folder, "etc");

    public Task StartEnginesAsync(CancellationToken cancellationToken) => Engines.StartAsync(
        shared with
        {
            Folder = _folder,
            Brokers = 1,
            StorageNodes = 1,
            HasLedger = true,
            Webhooks = false,
            HostOf = _ => host,
        },
        cancellationToken);

    /// <summary>Writes the secrets and settings of the edges and the worker. The engines must be running.</summary>
    public void Configure(string management, string feedCredential)
    {
        FeedCredential = feedCredential;
        var user = Engines.Brokers.Nodes[0].Address.UserInfo.Split(':');
        ShippedSettings.WriteSecret(Path.Combine(Secrets, "rabbit.user"), user[0]);
        ShippedSettings.WriteSecret(Path.Combine(Secrets, "rabbit.password"), user[1]);
        ShippedSettings.WriteSecret(Path.Combine(Secrets, "region.secret"), ClusterSecret);
        ShippedSettings.WriteSecret(Path.Combine(Secrets, "feed.secret"), feedCredential);
        _roles =
        [
            .. Edges.Select((_, number) => CreateEdge(number, management)),
            CreateRole("worker", "worker-1", GetUrl(host, WorkerPort), []),
        ];
    }

    /// <summary>Starts the edges and the worker that are not running.</summary>
    public Task StartRolesAsync(CancellationToken cancellationToken) => Task.WhenAll(
        _roles.Where(role => !_running.ContainsKey(role.Name)).ToList().Select(async role =>
        {
            var process = await RoleProcess.StartAsync(role, cancellationToken);
            lock (_running) _running.Add(role.Name, process);
        }));

    /// <summary>Stops the edges and the worker gracefully, which ships their usage.</summary>
    public async Task StopRolesAsync()
    {
        await Task.WhenAll(_running.Values.Select(role => role.DisposeAsync().AsTask()));
        _running.Clear();
    }

    /// <summary>Restarts the edges and the worker with their clocks ahead of the real time.</summary>
    public async Task SetClockAheadAsync(TimeSpan offset, CancellationToken cancellationToken)
    {
        await StopRolesAsync();
        var environment = FakeClockEnvironment.Ahead(offset).Concat(RegionStore.Environment).ToDictionary();
        _roles = _roles.ConvertAll(role => role with { Environment = environment });
        await StartRolesAsync(cancellationToken);
    }

    /// <summary>Stops the first edge gracefully and starts it again.</summary>
    public async Task RestartEdgeAsync(CancellationToken cancellationToken)
    {
        if (_running.Remove(_roles[0].Name, out var edge)) await edge.DisposeAsync();
        await StartRolesAsync(cancellationToken);
    }

    /// <summary>Disconnects the host and kills all of its processes, including the stores.</summary>
    public async Task DestroyAsync()
    {
        await Shell.RunAsync(host, "ip", "link", "set", "eth0", "down");
        await DisposeAsync();
    }

    /// <summary>Kills all processes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        foreach (var role in _running.Values) await role.KillAsync();
        await StopRolesAsync();
        await Engines.DisposeAsync();
    }

    private RoleStart CreateEdge(int number, string management)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"edge-{number + 1}");
        return CreateRole("edge", name, Edges[number],
        [
            "--internal-urls", GetUrl(host, InternalPort + number).GetLeftPart(UriPartial.Authority),
            "--management", management, "--feed-secret-file", Path.Combine(Secrets, "feed.secret"),
            "--identity", Path.Combine(_folder, name, "identity"),
        ]);
    }

    // Both regions use the same process names, as they do when an operator accepts the default host names.
    private RoleStart CreateRole(string role, string name, Uri address, string[] options)
    {
        var state = Path.Combine(_folder, name);
        var settings = ShippedSettings.Read(shared, role, Secrets, state).WithStores(Engines);
        settings["Metering"]!["Region"] = Name;
        settings["Outbound"] = new JsonObject
        {
            ["AllowHttp"] = true,
            ["AllowedNetworks"] = new JsonArray($"{HostNetwork.ClientAddress}/32"),
        };
        string[] arguments =
        [
            role, "--settings", settings.Save(Path.Combine(state, role + ".json")), "--name", name, "--log", "json",
            "--urls", address.GetLeftPart(UriPartial.Authority),
            "--brokers", $"amqp://{host.Address}:{Engines.Brokers.Nodes[0].Port}",
            "--secret-file", Path.Combine(Secrets, "region.secret"), .. options,
        ];
        return new RoleStart(
            name, shared.ProgramPath, arguments, RegionStore.Environment, Path.Combine(_folder, name + ".log"),
            address, null)
        {
            Host = host,
        };
    }

    private static Uri GetUrl(EngineHost host, int port) => new UriBuilder("http", host.Address, port).Uri;
}
