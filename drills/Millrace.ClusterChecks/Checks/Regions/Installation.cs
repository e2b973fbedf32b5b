using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>
/// Two regions under one management service, each in its own network namespace. Management, billing and the clients
/// are next to the near region. All packets to and from the far region are delayed.
/// </summary>
internal sealed class Installation : IAsyncDisposable
{
    /// <summary>The round-trip time between the regions.</summary>
    public static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(80);

    private const string ManagementHost = "management";
    private readonly HostNetwork _network;
    private RegionManagement? _management;
    private WideAreaLink? _link;

    private Installation(RegionOptions options, HostNetwork network)
    {
        (Options, _network) = (options, network);
        Near = new DataPlane(network.GetHost("eu"), options);
        Far = new DataPlane(network.GetHost("us"), options);
    }

    public RegionOptions Options { get; }

    public DataPlane Near { get; }

    public DataPlane Far { get; }

    public IReadOnlyList<DataPlane> Regions => [Near, Far];

    public RegionManagement Management => _management!;

    public WideAreaLink Link => _link!;

    /// <summary>Starts everything. The current process must have its own network and mount namespaces.</summary>
    public static async Task<Installation> StartAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        if (Directory.Exists(options.Folder)) Directory.Delete(options.Folder, recursive: true);
        Directory.CreateDirectory(options.Folder);
        var network = await HostNetwork.CreateAsync(
            $"r{Environment.ProcessId}", options.Folder, [ManagementHost, "eu", "us"]);
        var installation = new Installation(options, network);
        try
        {
            await installation.StartAllAsync(cancellationToken);
            return installation;
        }
        catch
        {
            await installation.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a millrace command as the installation's owner, and returns the standard output.</summary>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public Task<string> OperateAsync(params string[] arguments) => Shell.RunAsync(
        EngineHost.Loopback, Options.ProgramPath,
        [.. arguments, "--management", Management.Addresses, "--token-file", TokenPath]);

    /// <summary>Drops all packets between the far region and both management and the near region.</summary>
    public Task CutOffFarRegionAsync() => ChangeFirewallAsync("--append");

    /// <summary>Undoes <see cref="CutOffFarRegionAsync"/>.</summary>
    public Task ReconnectFarRegionAsync() => ChangeFirewallAsync("--delete");

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var region in Regions) await region.DisposeAsync();
        if (_management is not null) await _management.DisposeAsync();
        if (_link is not null) await _link.DisposeAsync();
        await _network.DisposeAsync();
    }

    private string TokenPath => Path.Combine(Options.Folder, "owner.token");

    private async Task StartAllAsync(CancellationToken cancellationToken)
    {
        _link = await WideAreaLink.CreateAsync(_network, Far.Name, RoundTrip, Path.Combine(Options.Folder, "link"));
        await Task.WhenAll(
            Regions.Select(region => region.StartEnginesAsync(cancellationToken))
                .Append(StartManagementAsync(cancellationToken)));
        foreach (var region in Regions) region.Configure(Management.Addresses, await CreateRecordAsync(region));
        await Task.WhenAll(Regions.Select(region => region.StartRolesAsync(cancellationToken)));
    }

    private async Task StartManagementAsync(CancellationToken cancellationToken)
    {
        var settings = ShippedSettings.Read(Options, "manage", Options.Folder, Options.Folder)
            .Save(Path.Combine(Options.Folder, "manage.json"));
        var options = Options with
        {
            Management = 1,
            HostOf = _ => _network.GetHost(ManagementHost),
            ManagementArguments = ["--settings", settings],
        };
        _management = await RegionManagement.StartAsync(options, cancellationToken);
        ShippedSettings.WriteSecret(TokenPath, _management.Token);
    }

    // Returns the region's feed credential.
    private async Task<string> CreateRecordAsync(DataPlane region)
    {
        var (store, ledger) = (region.Engines.Store!.Settings["S3"]!, region.Engines.Ledger!.Settings["Dynamo"]!);
        var created = await OperateAsync(
            "regions", "create", region.Name, "--url", region.Edges[0].AbsoluteUri, "--json",
            "--store", $"{store["Endpoint"]}{store["Bucket"]}", "--ledger", $"{ledger["Endpoint"]}{ledger["Table"]}");
        return JsonNode.Parse(created)!["credential"]!.ToString();
    }

    private async Task ChangeFirewallAsync(string action)
    {
        var peers = $"{_network.GetHost(ManagementHost).Address},{Near.Host.Address}";
        await Shell.RunAsync(Far.Host, "iptables", action, "INPUT", "--source", peers, "--jump", "DROP");
        foreach (var peer in new[] { _network.GetHost(ManagementHost), Near.Host })
            await Shell.RunAsync(peer, "iptables", action, "INPUT", "--source", Far.Host.Address, "--jump", "DROP");
    }
}
