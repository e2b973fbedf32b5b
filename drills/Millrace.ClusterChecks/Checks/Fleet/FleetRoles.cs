using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>The edges and workers of the fleet, running with the shipped settings. Disposing it kills them.</summary>
/// <remarks>
/// The edges share a Linux session, so that their cost per request does not depend on their number. They must therefore
/// be warmed up one at a time.
/// </remarks>
/// <param name="region">Provides the brokers, the stores and management.</param>
internal sealed class FleetRoles(RunningRegion region, StandInKernel kernel) : IAsyncDisposable
{
    public const int EdgeCount = 3;
    public const int WorkerCount = 10;
    public const int KernelsPerWorker = 100;
    public const int Kernels = WorkerCount * KernelsPerWorker;

    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly string[] LostSessionEvents = ["3041", "3043", "3048", "3049"];

    private readonly List<Task<RoleProcess>> _starts = [];
    private int _port = FreePort.TakeRange((2 * EdgeCount) + WorkerCount);

    public IReadOnlyList<RoleProcess> Edges { get; private set; } = [];

    public IReadOnlyList<RoleProcess> Workers { get; private set; } = [];

    /// <summary>Starts all roles concurrently and waits until they are ready.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var starts = Enumerable.Range(1, EdgeCount).Select(CreateEdge)
            .Concat(Enumerable.Range(1, WorkerCount).Select(CreateWorker));
        _starts.AddRange(starts.Select(start => RoleProcess.StartAsync(start, cancellationToken)));
        var roles = await Task.WhenAll(_starts);
        (Edges, Workers) = (roles[..EdgeCount], roles[EdgeCount..]);
        foreach (var edge in Edges) await WaitForTenantsAsync(edge, cancellationToken);
    }

    /// <summary>Counts the worker sessions that have ended or whose handshake failed, from the edges' logs.</summary>
    public int CountLostSessions() => Edges.SelectMany(edge => File.ReadLines(edge.Start.LogPath)).Count(
        line => LostSessionEvents.Any(id => line.Contains($"\"EventId\":{id},", StringComparison.Ordinal)));

    public async ValueTask DisposeAsync()
    {
        foreach (var start in _starts.Where(start => start.IsCompletedSuccessfully))
        {
            await using var role = await start;
            await role.KillAsync();
        }
    }

    private static async Task WaitForTenantsAsync(RoleProcess edge, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        for (var start = Interval.Now; Interval.Now - start < ReadyTimeout.TotalSeconds;)
        {
            using var response = await http.GetAsync(new Uri(edge.Start.Address, "/health/ready"), cancellationToken);
            if (response.IsSuccessStatusCode) return;
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
        throw new TimeoutException($"{edge.Name} did not become ready. See {edge.Start.LogPath}.");
    }

    private RoleStart CreateEdge(int number)
    {
        var (name, inside) = ($"edge-{number}", TakeAddress());
        string[] arguments =
        [
            "--internal-urls", inside, "--management", region.Management!.Addresses,
            "--identity", Path.Combine(region.Folder, name, "identity"),
        ];
        return CreateRole("edge", name, arguments, ReadSettings("edge", name)) with { InternalAddress = new(inside) };
    }

    private RoleStart CreateWorker(int number)
    {
        var name = $"worker-{number}";
        var start = CreateRole(
            "worker", name, ["--kernels", KernelsPerWorker.ToString(CultureInfo.InvariantCulture)],
            ReadSettings("worker", name));
        return start with
        {
            // Together, the workers are entitled to half of the CPU time, however many edges are in use. Their many
            // threads therefore cannot starve a broker or an edge's garbage collector.
            Host = EngineHost.Loopback with { StartsSessions = true, SessionNice = 10 },
            Environment = new Dictionary<string, string>(start.Environment)
            {
                ["Worker__Pool__KernelPath"] = kernel.Program,
            },
        };
    }

    private RoleStart CreateRole(string role, string name, string[] arguments, JsonNode settings)
    {
        var etc = Directory.CreateDirectory(Path.Combine(region.Folder, name, "etc/millrace")).FullName;
        var user = region.Brokers.Nodes[0].Address.UserInfo.Split(':');
        WritePrivateFile(Path.Combine(etc, "rabbit.user"), user[0]);
        WritePrivateFile(Path.Combine(etc, "rabbit.password"), user[1]);
        var (settingsPath, address) = (Path.Combine(etc, role + ".json"), TakeAddress());
        File.WriteAllText(settingsPath, settings.ToJsonString());
        var brokers = string.Join(';', region.Brokers.Nodes.Select(node => $"amqp://{node.Host.Address}:{node.Port}"));
        string[] all =
        [
            role, "--name", name, "--settings", settingsPath, "--urls", address, "--log", "json", "--brokers", brokers,
            "--secret-file", region.SecretPath, .. arguments,
        ];
        var environment = region.Credentials.ToDictionary();
        return new RoleStart(
            name, region.Options.ProgramPath, all, environment, Path.Combine(region.Folder, name + ".log"),
            new Uri(address), null);
    }

    private JsonNode ReadSettings(string role, string name)
    {
        var settings = ShippedSettings.Localize(
            File.ReadAllText(Path.Combine(region.Options.Root, "packaging/etc", role + ".json")),
            Path.Combine(region.Folder, name),
            new Dictionary<string, Uri>
            {
                ["S3"] = region.Store!.Cluster.Endpoint,
                ["Dynamo"] = region.Ledger!.Server.Endpoint,
            });
        // This setting describes the store: Swift's conditional create is not atomic.
        settings["Storage"]!["S3"]!["AllowRacingCreates"] = true;
        return settings;
    }

    private string TakeAddress() => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{_port++}");

    private static void WritePrivateFile(string path, string text)
    {
        File.WriteAllText(path, text);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, UnixFileMode.UserRead);
    }
}
