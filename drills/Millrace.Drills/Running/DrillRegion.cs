using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Millrace.Drills.Faults;
using Millrace.Drills.Hosts;
using Millrace.Drills.Loading;
using Millrace.Engines;
using Millrace.Harness.Bills;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Running;

/// <summary>
/// The region in which drills run. Each component has its own simulated host, every caller has an API key, and an
/// oracle provides the expected conversion results. Several drills can share one region. The demo's region has no
/// simulated hosts, and therefore needs no root privileges.
/// </summary>
internal sealed class DrillRegion : IAsyncDisposable
{
    public const int Brokers = 3;
    public const int Edges = 3;
    public const int Workers = 3;
    public const int StorageNodes = 3;

    /// <summary>Name of every tenant's webhook endpoint.</summary>
    public const string Receiver = "ear";

    private const int ImageCount = 4;

    // Enough for several write-ahead logs plus the free space that RabbitMQ requires to accept messages.
    private const int BrokerDiskMegabytes = 600;

    // Journals preallocate 32 MB.
    private const int EdgeDiskMegabytes = 200;

    // The default cache takes 4 GiB and leaves 1 GiB free. Disk images are sparse files.
    private const int PackagedDiskMegabytes = 6000;
    private const string Query = "width=200&format=jpeg";
    private const string NoHosts = "A region on the loopback interface has no simulated hosts.";

    private readonly HostNetwork? _network;
    private readonly HostDisks? _disks;
    private bool _serves = true;

    private DrillRegion(
        RegionOptions options, HostNetwork? network, HostDisks? disks, RunningRegion region, DateTimeOffset startedAt)
    {
        (Options, _network, _disks, Region, StartedAt) = (options, network, disks, region, startedAt);
        Photos = new Photos(options.Root);
    }

    /// <summary>When the region started. No usage is older than this.</summary>
    public DateTimeOffset StartedAt { get; }

    public RegionOptions Options { get; }

    public HostNetwork Network => _network ?? throw new InvalidOperationException(NoHosts);

    public RunningRegion Region { get; }

    public Photos Photos { get; }

    /// <summary>Epochs that were lost with an edge's disk. Later billing runs must declare them lost.</summary>
    public List<(string Edge, string Epoch)> LostEpochs { get; } = [];

    /// <summary>The test images.</summary>
    public IReadOnlyList<TestImage> Images { get; private set; } = [];

    /// <summary>The expected result hash of each test image, by name.</summary>
    public IReadOnlyDictionary<string, string> Oracle { get; private set; } = new Dictionary<string, string>();

    /// <summary>IDs of all tenants that have callers, including those of earlier drills.</summary>
    public HashSet<string> Tenants { get; } = [];

    public IReadOnlyList<Uri> EdgeAddresses => [.. Region.Edges.Select(edge => edge.Start.Address)];

    public IReadOnlyList<Target> BrokerTargets =>
    [
        .. Region.Brokers.Nodes.Select(node => new Target(
            node.Name, node.Host, () => node.ProcessId, node.KillAsync, node.StartAsync)),
    ];

    /// <summary>The disks on which brokers and edges store persistent data.</summary>
    public HostDisks Disks => _disks ?? throw new InvalidOperationException(NoHosts);

    public Target Ledger
    {
        get
        {
            var server = Region.Ledger!.Server;
            return new Target(
                "ledger", server.Host, () => server.ProcessId, server.KillAsync, server.StartAsync);
        }
    }

    private static IReadOnlyList<string> HostNames =>
    [
        .. Named("broker", Brokers), .. Named("edge", Edges), .. Named("worker", Workers), "postgres", "manage-1",
        "ledger", "store", .. Named("store", StorageNodes), .. Named("webhooks", RunningRegion.Senders), "bill-1",
        "manage-2",
    ];

    /// <summary>Starts the region, which takes about a minute on two cores.</summary>
    public static async Task<DrillRegion> StartAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(options.Folder);
        var beside = Path.GetDirectoryName(options.Folder)!;
        var network = await HostNetwork.CreateAsync($"d{Environment.ProcessId}", beside, HostNames);
        var disks = new HostDisks(Path.Combine(beside, "disks"));
        try
        {
            await CreateDisksAsync(options, network, disks);
            options = options with
            {
                HostOf = network.GetHost,
                Brokers = Brokers,
                Edges = Edges,
                Workers = Workers,
                HasLedger = true,
                EarHost = HostNetwork.ClientAddress,
                Faulty = true,
                TracesTickets = !options.HasPackagedSettings,
                UsageFolder = Path.Combine(disks.Folder, "usage"),
                HasSmallEdgeDisks = !options.HasPackagedSettings,
            };
            var startedAt = TimeProvider.System.GetUtcNow();
            var region = new DrillRegion(
                options, network, disks, await RunningRegion.StartAsync(options, cancellationToken), startedAt);
            var seconds = (TimeProvider.System.GetUtcNow() - startedAt).TotalSeconds;
            Console.Out.WriteLine($"  all processes started after {seconds:0} s");

            // RabbitMQ never flushes the settings that it writes on its first start. By default, Linux does so within
            // 30 s, but a test machine can be set to wait until after the first simulated power failure.
            await disks.FlushAsync();
            await region.BuildOracleAsync("200", "jpeg");
            if (!options.HasPackagedSettings) await region.WarmUpAsync(cancellationToken);
            return region;
        }
        catch
        {
            await EndAsync(network, disks);
            throw;
        }
    }

    /// <summary>Starts a region with exactly the given options, and without simulated hosts or a warm-up.</summary>
    /// <param name="width">The width to which the test images are converted.</param>
    /// <param name="format">The format to which the test images are converted.</param>
    public static async Task<DrillRegion> StartOnLoopbackAsync(
        RegionOptions options, string width, string format, CancellationToken cancellationToken)
    {
        var startedAt = TimeProvider.System.GetUtcNow();
        var region = new DrillRegion(
            options, null, null, await RunningRegion.StartAsync(options, cancellationToken), startedAt);
        await region.BuildOracleAsync(width, format);
        return region;
    }

    /// <summary>Creates tenants and their keys, and waits until every edge accepts the keys.</summary>
    public async Task<IReadOnlyList<Caller>> CreateCallersAsync(
        string name, int count, CancellationToken cancellationToken, Func<string, Task<string>>? make = null,
        int keysPerTenant = 1)
    {
        var management = Region.Management!;
        make ??= tenant => management.CreateTenantAsync(tenant, cancellationToken);
        var callers = new List<Caller>();
        for (var i = 1; i <= count; i++)
        {
            var tenant = await make($"{name} {i}");
            Tenants.Add(tenant);
            for (var key = 0; key < keysPerTenant; key++)
                callers.Add(new Caller(tenant, (await management.CreateKeyAsync(tenant, cancellationToken)).Text));
        }
        using var probe = new KeyProbe(TimeProvider.System);
        foreach (var edge in EdgeAddresses)
        {
            foreach (var caller in callers)
                await probe.WaitUntilAsync(edge, caller.Key, true, TimeSpan.FromSeconds(20), cancellationToken);
        }
        return callers;
    }

    /// <summary>Creates a tenant with a webhook endpoint named <see cref="Receiver"/>.</summary>
    /// <returns>The tenant ID, which also identifies the tenant at the recording receiver.</returns>
    public async Task<string> CreateWebhookTenantAsync(string name, CancellationToken cancellationToken)
    {
        var (management, listener) = (Region.Management!, Region.WebhookReceiver!);
        var tenant = await management.CreateTenantAsync(name, cancellationToken);
        listener.SetSecret(tenant,
            await management.CreateEndpointAsync(tenant, Receiver, listener.GetAddress(tenant), cancellationToken));
        return tenant;
    }

    /// <summary>Lets a tenant use unsigned image URLs for the given source servers.</summary>
    public async Task AllowSourcesAsync(string tenant, SourceServers sources, CancellationToken cancellationToken)
    {
        var listed = new JsonArray([.. sources.Ports.Select(port => new JsonObject
        {
            ["scheme"] = "http",
            ["host"] = HostNetwork.ClientName,
            ["port"] = port,
        })]);
        var (management, path) = (Region.Management!, $"/admin/v1/tenants/{tenant}/");
        await management.PutAsync(path + "sources", new JsonObject { ["sources"] = listed }, cancellationToken);
        await management.PutAsync(path + "pictures", new JsonObject { ["unsigned"] = true }, cancellationToken);
    }

    /// <summary>Returns the Millrace process with the given name as a fault target.</summary>
    public Target Role(string name)
    {
        return new Target(name, Options.HostOf(name), () => Find(name).Id, () => Find(name).KillAsync(), StartAsync);

        Task StartAsync(CancellationToken cancellationToken) => Region.RestartAsync(Find(name), cancellationToken);
    }

    /// <summary>Stops a Millrace process or a broker gracefully and restarts it.</summary>
    /// <returns>A description, or null if the process did not exit cleanly.</returns>
    public async Task<string?> RestartAsync(string name)
    {
        if (Region.Brokers.Nodes.SingleOrDefault(node => node.Name == name) is { } broker)
        {
            await broker.ControlAsync("stop");
            if (ProcessTree.IsRunning(broker.ProcessId)) await broker.KillAsync();
            await broker.StartAsync(CancellationToken.None);
            return "stopped and restarted";
        }
        var role = Find(name);
        var exit = await role.StopAsync();
        await Region.RestartAsync(role, CancellationToken.None);
        return exit == 0 ? "stopped gracefully and restarted" : null;
    }

    /// <summary>Returns the current process of a role.</summary>
    public RoleProcess Find(string name) => Region.Roles.Single(role => role.Name == name);

    /// <summary>Returns the directory in which an edge or worker stores unshipped usage.</summary>
    public RecorderDisk GetRecorderDisk(string name) => new(Path.Combine(Options.UsageFolder, name));

    /// <summary>Returns an object store node by its one-based number.</summary>
    public Target StoreNode(int number)
    {
        var node = Region.Store!.Cluster.Nodes[number - 1];
        return new Target($"store-{number}", node.Host, () => node.ProcessId, node.KillAsync, node.StartAsync);
    }

    /// <summary>Stops edges and workers so that no more usage arrives during billing.</summary>
    /// <returns>The journals that were not shipped.</returns>
    public async Task<IReadOnlyList<string>> StopRecordersAsync(CancellationToken cancellationToken)
    {
        _serves = false;
        // The final billing run has a clock that is ahead of this process's.
        if (Region.Billing is { } billing) await billing.StopAsync();
        return await Recorders.StopAsync(Region, cancellationToken);
    }

    /// <summary>Restarts edges and workers if they were stopped.</summary>
    public async Task ServeAsync(CancellationToken cancellationToken)
    {
        if (_serves) return;
        foreach (var role in Region.Workers.Concat(Region.Edges).ToList())
            await Region.RestartAsync(role, cancellationToken);
        _serves = true;
        await WarmUpAsync(cancellationToken);
    }

    /// <summary>
    /// Sends conversions until JIT compilation has finished. All processes start together on one machine, where their
    /// compilers would otherwise take the CPU time that a heavy load needs.
    /// </summary>
    public static async Task WarmUpFullyAsync(DrillRegion region, CancellationToken cancellationToken)
    {
        const int concurrency = 8;
        var callers = await region.CreateCallersAsync("full warm-up", concurrency, cancellationToken);
        using var client = new ApiClient(() => region.EdgeAddresses, TimeSpan.FromSeconds(30)) { IsStrict = true };
        var compilation = CompilerMonitor.WaitUntilFinishedAsync(
            [.. region.Region.Edges, .. region.Region.Workers], cancellationToken);
        await Task.WhenAll(callers.Select(async caller =>
        {
            while (!compilation.IsCompleted)
            {
                var reply = await client.ConvertAsync(caller.Key, region.Images[0].Bytes, Query, cancellationToken);
                if (reply.Status != 200)
                    throw new InvalidOperationException($"A warm-up request failed: {reply.Status} {reply.Code}");
            }
        }));
        await compilation;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Region.DisposeAsync();
        if (_network is not null) await EndAsync(Network, Disks);
    }

    private static async Task CreateDisksAsync(RegionOptions options, HostNetwork network, HostDisks disks)
    {
        foreach (var name in Named("broker", Brokers))
            network.AttachDisk(name, (await disks.CreateAsync(name, name, BrokerDiskMegabytes)).Folder);
        var (workers, megabytes) =
            options.HasPackagedSettings ? (Workers, PackagedDiskMegabytes) : (0, EdgeDiskMegabytes);
        foreach (var name in Named("edge", Edges).Concat(Named("worker", workers)))
            await disks.CreateAsync(name, Path.Combine("usage", name), megabytes);
    }

    private static async Task EndAsync(HostNetwork network, HostDisks disks)
    {
        await disks.DisposeAsync();
        await network.DisposeAsync();
    }

    /// <summary>Sends some conversions, so that JIT compilation does not distort the measurements.</summary>
    public async Task WarmUpAsync(CancellationToken cancellationToken)
    {
        const int requests = 300;
        const int concurrency = 6;
        var callers = await CreateCallersAsync("warm-up", 1, cancellationToken);
        using var client = new ApiClient(() => EdgeAddresses);
        await Parallel.ForAsync(
            0, requests, new ParallelOptions { MaxDegreeOfParallelism = concurrency },
            async (number, _) => await client.ConvertAsync(
                callers[0].Key, Images[number % Images.Count].Bytes, Images[0].Query, cancellationToken));
    }

    private static IEnumerable<string> Named(string kind, int count) =>
        Enumerable.Range(1, count).Select(number => FormattableString.Invariant($"{kind}-{number}"));

    // The expected results come from the convert command, which works without a region.
    private async Task BuildOracleAsync(string width, string format)
    {
        var (from, to) = (Path.Combine(Options.Folder, "images"), Path.Combine(Options.Folder, "oracle"));
        Directory.CreateDirectory(from);
        var photos = Enumerable.Range(0, Photos.Count).Select(number => Photos[number])
            .OrderBy(photo => photo.Length).Take(ImageCount).Index().ToList();
        foreach (var (number, photo) in photos)
            await File.WriteAllBytesAsync(Path.Combine(from, $"{number}.jpg"), photo);
        await Shell.RunAsync(
            EngineHost.Loopback, Options.ProgramPath, "convert", from, to, "--width", width, "--format", format);
        var query = $"width={width}&format={format}";
        Images = [.. photos.Select(photo => new TestImage($"photo-{photo.Index}", photo.Item, query))];
        Oracle = photos.ToDictionary(
            photo => $"photo-{photo.Index}",
            photo => Hash(Directory.EnumerateFiles(to, $"{photo.Index}.*").Single()));
    }

    private static string Hash(string path) =>
        Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(path)));
}
