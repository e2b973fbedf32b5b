using System.Text;
using Millrace.Hosting.Secrets;

namespace Millrace.Init;

/// <summary>
/// The folder from which a region is set up: a folder for each host with what goes to its <c>/etc</c>, the secrets, and
/// the commands. What stands there is not written over, as somebody may have changed it.
/// </summary>
/// <param name="path">Made if need be.</param>
internal sealed class RegionFolder(string path)
{
    private const string HostsName = "hosts";
    private const string Beside = ".new";
    private const string ListHead = "# Hosts of a region by their roles, and its stores: read by millrace init region.";
    private const string VariablesHead = "# Made of 'hosts' each time, for the commands of steps.sh: change that file.";
    private const UnixFileMode OwnerFolder =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string[] Stores = ["store", "ledger", "region"];
    private static readonly string[] Proxies = ["nginx.conf", "haproxy.cfg", "Caddyfile"];
    private static readonly string[] Firsts = ["edge", "manage", "queue"];
    private static readonly string[] Roles = ["edge", "worker", "webhooks", "bill", "queue", "manage", "database"];

    /// <summary>The hosts that are there, with those that are given now.</summary>
    /// <param name="given">As <see cref="RegionHosts.Read"/> takes it; null: as it is.</param>
    /// <exception cref="IOException">There are none, or they cannot be a region.</exception>
    public RegionHosts Join(string? given)
    {
        var known = File.Exists(In(HostsName)) ? File.ReadAllText(In(HostsName)) : "";
        if (known.Length + (given ?? "").Length == 0)
            throw new InvalidDataException($"Say which hosts there are: --hosts '{RegionHosts.Example}'");
        return RegionHosts.Read($"{known}\n{given}");
    }

    /// <summary>Writes what is missing.</summary>
    /// <param name="region">The hosts.</param>
    /// <returns>Hosts that are new, and files that are kept and would be others now.</returns>
    public (IReadOnlyList<string> Hosts, IReadOnlyList<string> Kept) Write(RegionHosts region)
    {
        MakePrivate(path);
        MakePrivate(In("secrets"));
        var secrets = new RegionSecrets(In("secrets"));
        secrets.Complete();
        var settings = new HostSettings(region, secrets);
        var (added, kept) = (new List<string>(), new List<string>());
        foreach (var host in region.All)
        {
            if (!Directory.Exists(In(host))) added.Add(host);
            Directory.CreateDirectory(In(host));
            kept.AddRange(settings.Of(host).Where(file => !Keep($"{host}/{file.Key}", file.Value))
                .Select(file => $"{host}/{file.Key}"));
        }
        foreach (var name in new[] { "standard.json", "steps.sh" }) Keep(name, HostSettings.Sample(name));
        kept.AddRange(Proxies.Select(name => $"proxy/{name}").Where(
            name => !Keep(name, settings.Proxy(Path.GetFileName(name)))));
        // These two follow from the hosts, and nobody changes them by hand.
        File.WriteAllText(In(HostsName), Listed(region));
        File.WriteAllText(In("region.env"), Variables(region));
        return (added, kept);
    }

    private static void MakePrivate(string folder)
    {
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
        else Directory.CreateDirectory(folder, OwnerFolder);
    }

    // Whether it says that now; else the new text stands beside it.
    private bool Keep(string name, string text)
    {
        var file = In(name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.Delete(file + Beside);
        if (File.Exists(file) && File.ReadAllText(file) == text) return true;
        var isNew = !File.Exists(file);
        WholeFile.Write(isNew ? file : file + Beside, text.TrimEnd('\n'), ModeOf(name));
        return isNew;
    }

    // On the host, the group millrace reads what stands in its folder; RabbitMQ's settings have no secret.
    private static UnixFileMode ModeOf(string name) => name.Contains("/millrace/", StringComparison.Ordinal)
        ? WholeFile.OwnerOnly | UnixFileMode.GroupRead
        : WholeFile.Readable;

    private string In(string name) => Path.Combine(path, name);

    private static string Listed(RegionHosts region)
    {
        var text = new StringBuilder(ListHead + '\n');
        foreach (var role in Roles.Where(role => region.Of(role).Count > 0))
            text.Append(role).Append('=').AppendJoin(',', region.Of(role)).Append('\n');
        foreach (var store in Stores.Where(store => region.Of(store).Count > 0))
            text.Append(store).Append('=').Append(region.Of(store)[0]).Append('\n');
        return text.ToString();
    }

    private static string Variables(RegionHosts region)
    {
        var text = new StringBuilder(VariablesHead + '\n');
        foreach (var role in Roles) Add(role, region.Of(role));
        foreach (var role in Firsts) Add(role + "_first", region.Of(role).Take(1));
        Add("queue_others", region.Of("queue").Skip(1));
        Add("millrace", region.Members);
        return text.ToString();

        void Add(string name, IEnumerable<string> hosts) =>
            text.Append(name).Append("='").AppendJoin(' ', hosts).Append("'\n");
    }
}
