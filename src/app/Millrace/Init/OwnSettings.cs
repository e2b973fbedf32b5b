using System.CommandLine;
using Millrace.Bills;
using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Imaging.Text;
using Millrace.Roles;

namespace Millrace.Init;

/// <summary>
/// The operator's settings, which take precedence over the generated ones. The files are named <c>all</c>,
/// <c>ROLE</c> or <c>ROLE@HOST</c>, with the extension <c>.json</c> or <c>.conf</c>.
/// </summary>
internal sealed class OwnSettings(string directory)
{
    public const string DirectoryName = "settings";

    private const string All = "all";

    // The description determines these values, and changes them with the hosts or with TLS.
    private static readonly string[] Connections =
    [
        "--urls", "--advertise", "--internal-urls", "--brokers", "--management", "--database", "--secret-file",
        "--feed-secret-file", "Management:Store:Postgres", "Storage:S3:Endpoint", "Ledger:Dynamo:Endpoint",
        "Edge:Internal:Certificate", "Edge:Internal:ClientAuthority", "Worker:Edges:CertificatePath",
        "Worker:Edges:AuthorityPath", "Kestrel:Certificates:Default:Path", "Queue:Rabbit:CaFile",
    ];

    /// <summary>Returns the settings of a role on a host, in ascending order of precedence.</summary>
    public IEnumerable<RoleSetting> Read(string role, string host) =>
        GetNames(role, host).SelectMany(name => RoleFiles.Read(Path.Combine(directory, name)));

    /// <summary>Checks the files' names and contents.</summary>
    /// <exception cref="UsageException">A file would have no effect, or would stop a role from starting.</exception>
    public void Validate(RegionDescription region)
    {
        var names = GetNames(region);
        var failures = new List<string>();
        foreach (var path in Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [])
        {
            // Editors keep such files beside the one that is open.
            if (Path.GetFileName(path) is ['.', ..] or [.., '~']) continue;
            var extension = Path.GetExtension(path);
            if (extension is not (".json" or ".conf") || !names.Contains(Path.GetFileNameWithoutExtension(path)))
            {
                failures.Add($"'{path}' belongs to no role or host of this region. Name it all, ROLE or ROLE@HOST, "
                    + "followed by .json for settings or .conf for options and environment variables.");
            }
            else if (extension == ".json")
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
