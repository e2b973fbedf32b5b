using System.Text;
using Millrace.Hosting;
using Millrace.Primitives.Files;

namespace Millrace.Init;

/// <summary>
/// The setup directory of a region. It contains the secrets, the setup commands, and one subdirectory per host with the
/// files for that host's <c>/etc</c>. Existing files are not overwritten, because the operator might have edited them.
/// </summary>
/// <param name="path">The directory, which is created if it does not exist.</param>
internal sealed class RegionDirectory(string path)
{
    private const string HostsName = "hosts";
    private const string NewSuffix = ".new";
    private const string ListHead = "# The region's hosts by role, and its stores. Read by 'millrace init region'.";
    private const string VariablesHead = "# Generated from 'hosts' for use by steps.sh. Do not edit; change 'hosts'.";
    private const UnixFileMode OwnerOnlyDirectory =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string[] Properties = ["store", "ledger", "region", "url", "join"];
    private static readonly string[] Proxies = ["nginx.conf", "haproxy.cfg", "Caddyfile"];
    private static readonly string[] RolesWithFirstHost = ["edge", "manage", "queue"];
    private static readonly string[] Roles = ["edge", "worker", "webhooks", "bill", "queue", "manage", "database"];

    /// <summary>Merges the hosts saved in the directory with the given hosts.</summary>
    /// <param name="given">Hosts in the format of <see cref="RegionHosts.Parse"/>, or null to add none.</param>
    /// <exception cref="IOException">No hosts are specified, or they do not form a valid region.</exception>
    public RegionHosts MergeHosts(string? given)
    {
        var known = File.Exists(GetPath(HostsName)) ? File.ReadAllText(GetPath(HostsName)) : "";
        if (known.Length + (given ?? "").Length == 0)
            throw new UsageException($"Specify the hosts, for example: --hosts '{RegionHosts.Example}'");
        // A saved list without a name describes the default region, which a later run must not rename.
        var isUnnamed = known.Length > 0 && given?.Contains("region=", StringComparison.Ordinal) == true
            && !known.Split('\n').Any(line => line.Split('#')[0].Contains("region=", StringComparison.Ordinal));
        return RegionHosts.Parse($"{known}\n{(isUnnamed ? "region=local" : "")}\n{given}");
    }

    /// <summary>Writes the files that do not exist yet.</summary>
    /// <returns>
    /// The new hosts, and the existing files that were preserved but differ from the generated content.
    /// </returns>
    public (IReadOnlyList<string> Hosts, IReadOnlyList<string> Kept) Write(RegionHosts region)
    {
        ChangedDirectories.CreateAndFlush(path, OwnerOnlyDirectory);
        ChangedDirectories.CreateAndFlush(GetPath("secrets"), OwnerOnlyDirectory);
        var secrets = new RegionSecrets(GetPath("secrets"), region.IsJoining);
        if (!File.Exists(GetPath(HostsName))) secrets.CreateInitialSecrets();
        secrets.CreateSetupSecrets();
        var settings = new HostSettings(region, secrets);
        var (added, kept) = (new List<string>(), new List<string>());
        foreach (var host in region.All)
        {
            if (!Directory.Exists(GetPath(host))) added.Add(host);
            ChangedDirectories.CreateAndFlush(GetPath(host));
            kept.AddRange(
                settings.BuildFiles(host).Where(file => !WriteWithoutOverwrite($"{host}/{file.Key}", file.Value))
                .Select(file => $"{host}/{file.Key}"));
        }
        if (!region.IsJoining) WriteWithoutOverwrite("standard.json", HostSettings.ReadSample("standard.json"));
        if (!WriteWithoutOverwrite("steps.sh", HostSettings.ReadSample(region.IsJoining ? "join.sh" : "steps.sh")))
            kept.Add("steps.sh");
        kept.AddRange(Proxies.Select(name => $"proxy/{name}").Where(
            name => !WriteWithoutOverwrite(name, settings.BuildProxyConfig(Path.GetFileName(name)))));
        // These two files are derived from the host list and are always regenerated.
        AtomicFile.Write(GetPath(HostsName), Encoding.UTF8.GetBytes(FormatHostList(region)), Durability.Full);
        AtomicFile.Write(GetPath("region.env"), Encoding.UTF8.GetBytes(FormatVariables(region)), Durability.Full);
        return (added, kept);
    }

    // Writes the file if it does not exist. If it exists with different content, writes FILE.new and returns false.
    private bool WriteWithoutOverwrite(string name, string text)
    {
        var file = GetPath(name);
        ChangedDirectories.CreateAndFlush(Path.GetDirectoryName(file)!);
        File.Delete(file + NewSuffix);
        if (File.Exists(file) && File.ReadAllText(file) == text) return true;
        var isNew = !File.Exists(file);
        AtomicFile.Write(isNew ? file : file + NewSuffix, text.TrimEnd('\n'), GetFileMode(name));
        return isNew;
    }

    // On the host, the millrace group must be able to read /etc/millrace. The RabbitMQ settings contain no secrets.
    private static UnixFileMode GetFileMode(string name) => name.Contains("/millrace/", StringComparison.Ordinal)
        ? AtomicFile.OwnerOnly | UnixFileMode.GroupRead
        : AtomicFile.Readable;

    private string GetPath(string name) => Path.Combine(path, name);

    private static string FormatHostList(RegionHosts region)
    {
        var text = new StringBuilder(ListHead + '\n');
        foreach (var role in Roles.Concat(Properties).Where(role => region.GetHosts(role).Count > 0))
            text.Append(role).Append('=').AppendJoin(',', region.GetHosts(role)).Append('\n');
        return text.ToString();
    }

    private static string FormatVariables(RegionHosts region)
    {
        var text = new StringBuilder(VariablesHead + '\n');
        foreach (var role in Roles) Add(role, region.GetHosts(role));
        foreach (var role in RolesWithFirstHost) Add(role + "_first", region.GetHosts(role).Take(1));
        Add("queue_others", region.GetHosts("queue").Skip(1));
        Add("millrace", region.Members);
        Add("management", [region.Management]);
        Add("region_name", [region.Region]);
        Add("region_url", region.GetHosts("url"));
        Add("region_store", [region.Store?.OriginalString ?? ""]);
        Add("region_ledger", [region.Ledger?.OriginalString ?? ""]);
        return text.ToString();

        void Add(string name, IEnumerable<string> hosts) =>
            text.Append(name).Append("='").AppendJoin(' ', hosts).Append("'\n");
    }
}
