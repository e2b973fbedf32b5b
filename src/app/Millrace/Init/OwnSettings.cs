using System.CommandLine;
using Millrace.Bills;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Imaging.Text;
using Millrace.Primitives.Files;
using Millrace.Roles;

namespace Millrace.Init;

/// <summary>
/// The operator's settings, which take precedence over the generated ones. The files are named <c>all</c>,
/// <c>ROLE</c> or <c>ROLE@HOST</c>, with the extension <c>.json</c> or <c>.conf</c>. Below all of them is
/// <c>server.json</c>, with the settings of a single server that was moved to the region.
/// </summary>
internal sealed class OwnSettings(string directory)
{
    public const string DirectoryName = "settings";
    public const string Server = "server";

    private const string All = "all";

    // The description determines these values, and changes them with the hosts or with TLS.
    private static readonly string[] Connections =
    [
        "--urls", "--advertise", "--internal-urls", "--brokers", "--management", "--database", "--secret-file",
        "--feed-secret-file", "Management:Store:Postgres", "Storage:S3:Endpoint", "Ledger:Dynamo:Endpoint",
        "Edge:Internal:Certificate", "Edge:Internal:ClientAuthority", "Worker:Edges:CertificatePath",
        "Worker:Edges:AuthorityPath", "Kestrel:Certificates:Default:Path", "Queue:Rabbit:CaFile",
    ];

    /// <summary>Whether a single server was moved to the region.</summary>
    public bool HasServer => File.Exists(ServerStem + ".json");

    private string ServerStem => Path.Combine(directory, Server);

    /// <summary>Returns the settings of a role on a host, in ascending order of precedence.</summary>
    public IEnumerable<RoleSetting> Read(string role, string host) =>
        RoleFiles.Read(ServerStem).Where(setting => IsFor(role, setting)).Concat(ReadFiles(GetNames(role, host)));

    /// <summary>Returns whether any of the operator's files replaces or removes a setting.</summary>
    public bool Overrides(RegionDescription region, RoleSetting setting) =>
        ReadFiles(GetNames(region)).Any(setting.Replaces);

    /// <summary>Replaces the settings of the server that is being moved.</summary>
    public void WriteServer(IReadOnlyList<RoleSetting> settings) => AtomicFile.Write(
        ServerStem + ".json",
        $"// Written by 'millrace move'. The other files here take precedence.\n{RoleFiles.FormatJson(settings)}",
        AtomicFile.OwnerOnly);

    /// <summary>Checks the files' names and contents.</summary>
    /// <exception cref="UsageException">A file would have no effect, or would stop a role from starting.</exception>
    public void Validate(RegionDescription region)
    {
        var names = GetNames(region).SelectMany(name => (string[])[name + ".json", name + ".conf"])
            .Append(Server + ".json").ToList();
        var failures = new List<string>();
        foreach (var path in Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [])
        {
            // Editors keep such files beside the one that is open.
            if (Path.GetFileName(path) is ['.', ..] or [.., '~']) continue;
            if (!names.Contains(Path.GetFileName(path)))
            {
                failures.Add($"'{path}' belongs to no role or host of this region. Name it all, ROLE or ROLE@HOST, "
                    + "followed by .json for settings or .conf for options and environment variables.");
            }
            else if (Path.GetExtension(path) == ".json")
            {
                failures.AddRange(ValidateJson(path));
            }
        }
        if (failures.Count == 0) failures.AddRange(ValidateEnvironment(region).Distinct());
        if (failures.Count > 0) throw new UsageException(failures);
    }

    /// <summary>Returns a warning for each value that hides a part of the description.</summary>
    public IEnumerable<string> GetWarnings(RegionDescription region) =>
        from name in GetNames(region)
        from setting in RoleFiles.Read(Path.Combine(directory, name))
        where Connections.Contains(GetKey(setting), StringComparer.OrdinalIgnoreCase)
        let file = name + (setting.Kind == SettingKind.Json ? ".json" : ".conf")
        select $"{DirectoryName}/{file} sets {setting.Name}, so the hosts and TLS of "
            + $"{RegionDirectory.DescriptionName} do not apply to it";

    // These sections contain secrets, which only the roles that read them may have.
    private static bool IsFor(string role, RoleSetting setting) => setting.Name.Split(':')[0].ToUpperInvariant() switch
    {
        "PICTURES" => role is "edge" or "manage",
        "WEBHOOKS" => role is "edge" or "manage" or "webhooks",
        "MANAGEMENT" or "WEBCONSOLE" => role is "manage",
        _ => true,
    };

    private IEnumerable<RoleSetting> ReadFiles(IEnumerable<string> names) =>
        names.SelectMany(name => RoleFiles.Read(Path.Combine(directory, name)));

    private static IReadOnlyList<string> ValidateJson(string path)
    {
        using var configuration = new ConfigurationManager();
        Settings.AddFile(configuration, path);
        var values = ConfiguredSetting.Read(configuration).Where(setting => setting.Value is not null);
        return Settings.Validate([.. values]);
    }

    private IEnumerable<string> ValidateEnvironment(RegionDescription region) =>
        from role in RegionDescription.MillraceRoles
        let options = CreateCommand(role).Options.Select(option => option.Name).ToList()
        from name in region.Hosts[role].SelectMany(host => GetNames(role, host)).Distinct()
        let path = Path.Combine(directory, name + ".conf")
        where File.Exists(path)
        from setting in RoleFiles.ReadEnvironment(path)
        from failure in setting.Kind == SettingKind.Option
            ? ValidateOption(setting.Name, options, role, path)
            : ValidateVariable(setting, path)
        select failure;

    private static IReadOnlyList<string> ValidateOption(string name, List<string> options, string role, string path) =>
        options.Contains(name) ? [] : [$"{path}: '{role}' has no option {name}.{NearestName.Hint(name, options)}"];

    private static IReadOnlyList<string> ValidateVariable(RoleSetting variable, string path) =>
        GetKey(variable) == variable.Name
            ? []
            : Settings.Validate([new(GetKey(variable), variable.Value!.Trim('"', '\''), path, IsForUs: true)]);

    // An environment variable separates the sections of a setting with two underscores.
    private static string GetKey(RoleSetting setting) => setting.Name.Replace("__", ":", StringComparison.Ordinal);

    private static Command CreateCommand(string role) => role switch
    {
        "edge" => EdgeCommand.Create(),
        "worker" => WorkerCommand.Create(),
        "webhooks" => WebhooksCommand.Create(),
        "manage" => ManageCommand.Create(),
        _ => BillCommand.Create(),
    };

    private static List<string> GetNames(RegionDescription region) =>
    [
        .. RegionDescription.MillraceRoles
            .SelectMany(role => region.Hosts[role].SelectMany(host => GetNames(role, host))).Distinct(),
    ];

    private static string[] GetNames(string role, string host) => [All, role, $"{role}@{host}"];
}
