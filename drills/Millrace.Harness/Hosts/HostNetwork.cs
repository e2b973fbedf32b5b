using System.Globalization;
using Millrace.Engines;

namespace Millrace.Harness.Hosts;

/// <summary>
/// Simulates hosts as network namespaces on one bridge. The bridge and the clients are in this program's own network
/// namespace, so the machine's network is unaffected and everything disappears when the last process exits.
/// </summary>
internal sealed class HostNetwork : IAsyncDisposable
{
    /// <summary>The clients' IP address.</summary>
    public const string ClientAddress = "10.203.0.1";

    /// <summary>The host name of <see cref="ClientAddress"/>.</summary>
    public const string ClientName = "clients";

    /// <summary>The name of the bridge.</summary>
    public const string Bridge = "hub";

    private const string Prefix = "10.203.0.";
    private const int FirstAddress = 11;
    private const string HostsFile = "/etc/hosts";
    private const string ResolverFile = "/etc/resolv.conf";
    private readonly Dictionary<string, EngineHost> _hosts = [];
    private readonly Dictionary<string, string> _ports = [];

    private HostNetwork()
    {
    }

    public IReadOnlyCollection<EngineHost> Hosts => _hosts.Values;

    /// <summary>Creates the bridge and the hosts.</summary>
    /// <param name="run">Prefix for the namespace names.</param>
    /// <param name="folder">Directory for the hosts file.</param>
    /// <exception cref="InvalidOperationException">This program is not in its own network namespace.</exception>
    public static async Task<HostNetwork> CreateAsync(string run, string folder, IReadOnlyList<string> names)
    {
        await RequireOwnNamespaceAsync();
        var network = new HostNetwork();
        Directory.CreateDirectory("/run/netns");
        await Shell.RunAsync("mount -t tmpfs tmpfs /run/netns");
        await Shell.RunAsync("ip link set lo up");
        await Shell.RunAsync($"ip link add {Bridge} type bridge");
        await Shell.RunAsync($"ip addr add {ClientAddress}/24 dev {Bridge}");
        await Shell.RunAsync($"ip link set {Bridge} up");
        foreach (var (number, name) in names.Index()) await network.AddAsync(run, number, name);
        await network.ConfigureNamesAsync(folder);
        return network;
    }

    /// <summary>Returns the host with the given name.</summary>
    /// <exception cref="KeyNotFoundException">The host does not exist.</exception>
    public EngineHost GetHost(string name) => _hosts[name];

    /// <summary>Returns the name of the bridge's end of a host's link.</summary>
    public string GetBridgePort(string name) => _ports[name];

    /// <summary>
    /// Attaches a private disk to a host. Processes started afterwards store their persistent data on it.
    /// </summary>
    /// <param name="folder">The disk's mount point.</param>
    public void AttachDisk(string name, string folder) => _hosts[name] = _hosts[name] with { DiskFolder = folder };

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // A namespace can outlive its deletion, and its link would then block the next network.
        foreach (var port in _ports.Values) await Shell.RunAsync($"ip link del {port}");
        foreach (var host in _hosts.Values) await Shell.RunAsync($"ip netns del {host.Namespace}");
        await Shell.RunAsync($"ip link del {Bridge}");
        await Shell.RunAsync($"umount {HostsFile}");
        await Shell.RunAsync($"umount {ResolverFile}");
        await Shell.RunAsync("umount /run/netns");
    }

    private static async Task RequireOwnNamespaceAsync()
    {
        var links = await Shell.RunAsync("ip -o link");
        if (links.Contains(" eth", StringComparison.Ordinal)
            || links.Contains($" {Bridge}", StringComparison.Ordinal))
        {
            throw new InvalidOperationException(
                "Simulated hosts need their own network and mount namespaces. Start this program with ./dev or with "
                + "'unshare --net --mount'.");
        }
    }

    private async Task AddAsync(string run, int number, string name)
    {
        var address = Prefix + (FirstAddress + number).ToString(CultureInfo.InvariantCulture);
        var host = new EngineHost(name, address, $"{run}-{name}")
        {
            Marks = new Dictionary<string, string> { [Leftovers.Mark] = Leftovers.Own },
        };
        await Shell.RunAsync($"ip netns add {host.Namespace}");
        await Shell.RunAsync($"ip link add v{number} type veth peer name eth0 netns {host.Namespace}");
        await Shell.RunAsync($"ip link set v{number} master {Bridge} up");
        await Shell.RunAsync($"ip -n {host.Namespace} addr add {address}/24 dev eth0");
        await Shell.RunAsync($"ip -n {host.Namespace} link set eth0 up");
        await Shell.RunAsync($"ip -n {host.Namespace} link set lo up");
        (_hosts[name], _ports[name]) = (host, $"v{number}");
    }

    // The private mount namespace allows replacing the hosts file without affecting the machine.
    private async Task ConfigureNamesAsync(string folder)
    {
        var path = Path.Combine(folder, "hosts");
        var known = await File.ReadAllLinesAsync(HostsFile);
        var own = _hosts.Values.Select(host => $"{host.Address} {host.Name}").Append($"{ClientAddress} {ClientName}");
        await File.WriteAllLinesAsync(path, [.. known, .. own]);
        await Shell.RunAsync($"mount --bind {path} {HostsFile}");

        // No name server is reachable, so make lookups of unknown names fail immediately.
        var nobody = Path.Combine(folder, "resolv.conf");
        await File.WriteAllTextAsync(nobody, "nameserver 127.0.0.1\noptions timeout:1 attempts:1\n");
        await Shell.RunAsync($"mount --bind {nobody} {ResolverFile}");
    }
}
