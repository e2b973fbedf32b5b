using System.Globalization;
using System.Security.Cryptography;
using Millrace.Engines;
using Millrace.Harness.Load;

namespace Millrace.Harness.Running;

/// <summary>A region whose brokers, edges and workers run as local processes. Disposing it stops them all.</summary>
internal sealed class RunningRegion : IAsyncDisposable
{
    /// <summary>Number of webhook senders, if webhooks are enabled.</summary>
    public const int Senders = 2;

    private const string BillingName = "bill-1";
    private const int SecretBytes = 32;
    private readonly RegionOptions _options;
    private readonly RegionEngines _engines;
    private readonly Lock _lock = new();

    // The lists are replaced on restart rather than modified, so concurrent enumeration is safe.
    private IReadOnlyList<RoleProcess> _edges = [];
    private IReadOnlyList<RoleProcess> _workers = [];
    private IReadOnlyList<RoleProcess> _senders = [];

    private RunningRegion(RegionOptions options, RegionEngines engines) => (_options, _engines) = (options, engines);

    public RabbitCluster Brokers => _engines.Brokers;

    /// <summary>The object store, or null if the region has no storage nodes.</summary>
    public RegionStore? Store => _engines.Store;

    /// <summary>Receives the webhooks of all tenants. Null if durable jobs or webhooks are disabled.</summary>
    public RecordingReceiver? WebhookReceiver => _engines.WebhookReceiver;

    /// <summary>The usage ledger, or null if the region has none.</summary>
    public RegionLedger? Ledger => _engines.Ledger;

    public RegionOptions Options => _options;

    /// <summary>The management service, or null if the region runs without authentication.</summary>
    public RegionManagement? Management { get; private set; }

    public IReadOnlyList<RoleProcess> Edges => _edges;

    public IReadOnlyList<RoleProcess> Workers => _workers;

    public IReadOnlyList<RoleProcess> WebhookSenders => _senders;

    /// <summary>The billing service, or null if it has not been started. The packaged settings start it.</summary>
    public RoleProcess? Billing { get; private set; }

    /// <summary>All Millrace processes.</summary>
    public IEnumerable<RoleProcess> Roles => RegionalRoles.Concat(Management?.Replicas ?? []);

    private IEnumerable<RoleProcess> RegionalRoles =>
        _workers.Concat(_edges).Concat(_senders).Append(Billing).OfType<RoleProcess>();

    public string SecretPath => _options.SecretPath;

    public string Folder => _options.Folder;

    public static async Task<RunningRegion> StartAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        if (Directory.Exists(options.Folder)) Directory.Delete(options.Folder, recursive: true);
        Directory.CreateDirectory(options.Folder);
        WriteSecret(options.SecretPath);
        var region = new RunningRegion(options, new RegionEngines());
        try
        {
            await Task.WhenAll(
                region._engines.StartAsync(options, cancellationToken),
                region.StartManagementAsync(cancellationToken));
            if (options.HasPackagedSettings) region.WritePasswordFiles();
            else File.WriteAllText(options.SettingsPath, RegionSettings.Build(options, region._engines));
            await options.Prepare(region, cancellationToken);
            await region.StartRolesAsync(cancellationToken);
            return region;
        }
        catch
        {
            await region.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the billing service in a region that does not use the packaged settings.</summary>
    /// <param name="create">Returns the start settings for the given address.</param>
    public async Task StartBillingAsync(Func<Uri, RoleStart> create, CancellationToken cancellationToken)
    {
        var host = _options.HostOf(BillingName);
        var start = create(FreeAddress(host)) with { Name = BillingName, Host = host };
        Billing = await RoleProcess.StartAsync(start, cancellationToken);
    }

    /// <summary>Restarts a role at its previous address.</summary>
    /// <param name="start">New start settings, or null to reuse the previous ones.</param>
    public async Task<RoleProcess> RestartAsync(
        RoleProcess role, CancellationToken cancellationToken, RoleStart? start = null)
    {
        await role.StopAsync();
        // If the start fails, the old process object stays in the list.
        var again = await RoleProcess.StartAsync(start ?? role.Start, cancellationToken);
        await role.DisposeAsync();
        lock (_lock)
        {
            _workers = [.. _workers.Select(one => one == role ? again : one)];
            _edges = [.. _edges.Select(one => one == role ? again : one)];
            _senders = [.. _senders.Select(one => one == role ? again : one)];
            if (Billing == role) Billing = again;
            Management?.Replace(role, again);
        }
        return again;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(RegionalRoles.Select(role => role.DisposeAsync().AsTask()));
        if (Management is not null) await Management.DisposeAsync();
        await _engines.DisposeAsync();
    }

    private async Task StartManagementAsync(CancellationToken cancellationToken)
    {
        if (_options.Management > 0)
            Management = await RegionManagement.StartAsync(_options, cancellationToken);
    }

    private async Task StartRolesAsync(CancellationToken cancellationToken)
    {
        _workers = await StartAllAsync(_options.Workers, Worker, cancellationToken);
        _edges = await StartAllAsync(_options.Edges, Edge, cancellationToken);
        if (WebhookReceiver is not null) _senders = await StartAllAsync(Senders, Sender, cancellationToken);
        else if (_options.HasIdleSender) _senders = await StartAllAsync(1, Sender, cancellationToken);
        if (_options.HasPackagedSettings) Billing = await RoleProcess.StartAsync(Biller(), cancellationToken);
    }

    // Starts the processes concurrently. If one fails to start, the others are stopped.
    private static async Task<IReadOnlyList<RoleProcess>> StartAllAsync(
        int count, Func<int, RoleStart> make, CancellationToken cancellationToken)
    {
        var starts = Enumerable.Range(1, count).Select(make).ToList();
        var starting = starts.Select(start => RoleProcess.StartAsync(start, cancellationToken)).ToList();
        try
        {
            return await Task.WhenAll(starting);
        }
        catch
        {
            foreach (var started in starting.Where(task => task.IsCompletedSuccessfully))
                await (await started).DisposeAsync();
            throw;
        }
    }

    private RoleStart Edge(int number)
    {
        var host = _options.HostOf($"edge-{number}");
        var (address, inside) = (FreeAddress(host), FreeAddress(host));
        string[] arguments =
        [
            "edge", .. GetIdentityArguments($"edge-{number}"), "--name", $"edge-{number}", "--urls", Text(address),
            "--internal-urls", Text(inside),
            "--brokers", BrokerList(), "--secret-file", SecretPath, "--settings", PrepareSettings("edge", number),
            "--log", "json",
        ];
        return new RoleStart(
            $"edge-{number}", _options.ProgramPath, arguments, GetEdgeEnvironment($"edge-{number}"),
            Log($"edge-{number}"),
            address, inside)
        {
            Host = host,
        };
    }

    private Dictionary<string, string> GetEdgeEnvironment(string edge) => _options.HasPackagedSettings
        ? Environment()
        : Environment().UnionBy(RegionCache.GetEnvironment(_options, edge), pair => pair.Key).ToDictionary();

    private string[] GetIdentityArguments(string role) => Management is { } management
        ? ["--management", management.Addresses, "--identity", Path.Combine(_options.Folder, $"identity-{role}")]
        : ["--open"];

    private RoleStart Worker(int number)
    {
        var host = _options.HostOf($"worker-{number}");
        var address = FreeAddress(host);
        List<string> arguments =
        [
            "worker", "--name", $"worker-{number}", "--urls", Text(address), "--brokers", BrokerList(),
            "--secret-file", SecretPath, "--settings", PrepareSettings("worker", number),
            "--log", "json",
        ];
        if (_options.Kernels is { } kernels)
            arguments.AddRange(["--kernels", kernels.ToString(CultureInfo.InvariantCulture)]);
        return new RoleStart(
            $"worker-{number}", _options.ProgramPath, arguments, Environment(), Log($"worker-{number}"), address, null)
        {
            Host = host,
        };
    }

    private RoleStart Sender(int number)
    {
        var name = $"webhooks-{number}";
        var host = _options.HostOf(name);
        var address = FreeAddress(host);
        string[] arguments =
        [
            "webhooks", .. GetIdentityArguments(name), "--urls", Text(address), "--brokers", BrokerList(),
            "--secret-file", SecretPath, "--settings", PrepareSettings("webhooks", number), "--log", "json",
        ];
        return new RoleStart(name, _options.ProgramPath, arguments, Environment(), Log(name), address, null)
        {
            Host = host,
        };
    }

    private RoleStart Biller()
    {
        const string name = BillingName;
        var host = _options.HostOf(name);
        var address = FreeAddress(host);
        var settings = RegionSettings.ReadPackaged(_options, _engines, "bill", name);
        var store = settings[nameof(Management)]![nameof(Store)]!;
        (store["Postgres"], store["SealFile"]) = (Management!.Connection.Place, _options.SealPath);
        var path = settings.Save(Path.Combine(Folder, name + ".json"));
        string[] arguments = ["bill", "--urls", Text(address), "--settings", path, "--log", "json"];
        return new RoleStart(name, _options.ProgramPath, arguments, Credentials, Log(name), address, null)
        {
            Host = host,
        };
    }

    // Returns the path of a process's settings file.
    private string PrepareSettings(string role, int number) => _options.HasPackagedSettings
        ? RegionSettings.ReadPackaged(_options, _engines, role, $"{role}-{number}")
            .Save(Path.Combine(Folder, $"{role}-{number}.json"))
        : _options.SettingsPath;

    private void WritePasswordFiles()
    {
        var user = Brokers.Nodes[0].Address.UserInfo.Split(':');
        ShippedSettings.WriteSecret(Path.Combine(Folder, "rabbit.user"), user[0]);
        ShippedSettings.WriteSecret(Path.Combine(Folder, "rabbit.password"), user[1]);
        ShippedSettings.WriteSecret(Path.Combine(Folder, "postgres.password"), Management!.Connection.Password);
    }

    /// <summary>
    /// AWS credentials for the object store if there is one, and otherwise for the ledger, which accepts any.
    /// </summary>
    public IReadOnlyDictionary<string, string> Credentials =>
        Store is not null || _options.StoreEndpoint is not null ? RegionStore.Environment : RegionLedger.Environment;

    /// <summary>Returns the environment variables for the region's roles.</summary>
    public Dictionary<string, string> Environment()
    {
        var user = Brokers.Nodes[0].Address.UserInfo.Split(':');
        var environment = _options.HasPackagedSettings ? [] : new Dictionary<string, string>
        {
            ["MILLRACE_RABBIT_USER"] = user[0],
            ["MILLRACE_RABBIT_PASSWORD"] = user[1],
        };
        foreach (var (name, value) in _options.RoleEnvironment) environment[name] = value;
        foreach (var (name, value) in Credentials) environment[name] = value;
        if (_options.Faulty)
        {
            environment["MILLRACE_KERNEL_FAULTS"] = "1";
            environment["Worker__Pool__KernelPath"] = _options.FaultyKernelPath;
        }
        return environment;
    }

    private string BrokerList() => string.Join(
        ';', Brokers.Nodes.Select(node => $"amqp://{node.Host.Address}:{node.Port}"));

    private string Log(string name) => Path.Combine(_options.Folder, name + ".log");

    private static void WriteSecret(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var writer = new StreamWriter(path, options);
        writer.WriteLine(Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretBytes)));
    }

    private static string Text(Uri address) => address.AbsoluteUri.TrimEnd('/');

    private static Uri FreeAddress(EngineHost host) =>
        new(string.Create(CultureInfo.InvariantCulture, $"http://{host.Address}:{FreePort.Take()}"));
}
