using System.Security.Cryptography;
using Millrace.Primitives.Files;

namespace Millrace.Init;

/// <summary>
/// Converts a directory of release 0.7 or earlier, in which the operator edited the hosts' files. Whatever differs from
/// the generated settings becomes the operator's own, so that the hosts behave as before.
/// </summary>
internal sealed class DirectoryConversion(RegionDirectory directory)
{
    /// <summary>The subdirectory that keeps the previous files.</summary>
    public const string BackupName = "before-conversion";

    private const string ListName = "hosts";

    private static readonly string[] RootFiles = [ListName, ShellFiles.StepsName, ShellFiles.VariablesName];

    // The hashes of the two scripts that release 0.7 wrote as steps.sh.
    private static readonly string[] UneditedSteps =
    [
        "89eebb48f0385905df21f17f8c2f248376fd825b26530ad6bb6f057efad93975",
        "846c7a482c079f0a9969ee1ad08e16323cff04cb4784a6adb61d8ed5a421ab0e",
    ];

    private readonly List<string> _dropped = [];

    /// <summary>Whether the directory has the host list of an earlier release, and no description.</summary>
    public bool IsNeeded => !directory.Exists && File.Exists(directory.GetPath(ListName));

    /// <summary>Writes the description and the operator's settings. The next run then replaces the old files.</summary>
    /// <returns>The edits that could not be carried over.</returns>
    public IReadOnlyList<string> Run()
    {
        var region = DescriptionParser.Parse(File.ReadAllText(directory.GetPath(ListName)) + "\nplain=all");
        var secrets = directory.GetSecrets(region);
        var hosts = region.GetHosts(RegionDescription.Roles);
        BackUp(hosts);

        // Management of release 0.2 accepted the region secret.
        if (!secrets.Has(secrets.FeedName) && !region.IsJoining)
            secrets.Write(RegionSecrets.FeedSecretName, secrets.Read(RegionSecrets.RegionName));
        foreach (var role in RegionDescription.MillraceRoles.Where(region.Hosts.Contains)) CarryOver(region, role);
        var files = RegionDescription.Roles
            .SelectMany(role => region.Hosts[role].SelectMany(
                host => new HostFiles(region, secrets, directory.Own, host).Build(role)))
            .DistinctBy(file => file.Key).ToDictionary();
        foreach (var (name, text) in files) CompareText(name, text);
        CompareSteps();
        CompareVariables(region);
        new GeneratedFiles(directory.FullPath)
            .Adopt(region.Name, [.. files.Keys, .. RootFiles]);
        directory.Save(region);
        return _dropped;
    }

    private void BackUp(IEnumerable<string> hosts)
    {
        var files = hosts.Select(directory.GetPath).Where(Directory.Exists)
            .SelectMany(host => Directory.GetFiles(host, "*", SearchOption.AllDirectories))
            .Concat(RootFiles.Select(directory.GetPath).Where(File.Exists)).ToList();
        ChangedDirectories.CreateAndFlush(directory.GetPath(BackupName), RegionDirectory.OwnerOnly);
        foreach (var file in files)
        {
            var copy = Path.Combine(directory.GetPath(BackupName), Path.GetRelativePath(directory.FullPath, file));
            ChangedDirectories.CreateAndFlush(Path.GetDirectoryName(copy)!);
            AtomicFile.Write(copy, File.ReadAllBytes(file), Durability.Full, AtomicFile.OwnerOnly);
            if (file.EndsWith(".new", StringComparison.Ordinal)) File.Delete(file);
        }
    }

    // An edit that all hosts of a role share also applies to hosts that are added later.
    private void CarryOver(RegionDescription region, string role)
    {
        var edits = region.Hosts[role].Where(host => File.Exists(directory.GetPath($"{host}/millrace/{role}.conf")))
            .ToDictionary(host => host, host => FindEdits(region, role, host));
        if (edits.Count == 0) return;
        var shared = edits.Values.First()
            .FindAll(edit => edit.Name != "--advertise" && edits.Values.All(others => others.Contains(edit)));
        Save(role, shared);
        foreach (var (host, own) in edits) Save($"{role}@{host}", [.. own.Except(shared)]);
    }

    private List<RoleSetting> FindEdits(RegionDescription region, string role, string host)
    {
        var stem = $"{host}/millrace/{role}";
        var secrets = directory.GetSecrets(region);
        var generated = new HostSettings(region, secrets, host).Build(role);
        var actual = RoleSetting.Merge(RoleFiles.Read(directory.GetPath(stem)));
        var isFeedShared = secrets.FeedName == RegionSecrets.FeedSecretName
            && secrets.Read(secrets.FeedName) == secrets.Read(RegionSecrets.RegionName);
        string[] ignored = isFeedShared ? ["--secret-file", "--feed-secret-file"] : [];
        var removed = generated.Where(setting => !actual.Any(setting.Replaces))
            .Select(setting => setting with { Value = null });
        var edits = removed.Concat(actual.Except(generated)).Where(edit => !ignored.Contains(edit.Name)).ToList();

        // Only a JSON file can express a removal.
        var lost = edits.FindAll(edit => edit.Value is null && edit.Kind != SettingKind.Json);
        _dropped.AddRange(lost.Select(edit => $"{stem}.conf had no {edit.Name}, which is now set"));
        if (edits.Exists(IsOwnTls))
        {
            _dropped.Add($"{stem}.conf keeps its own TLS, which added hosts, 'deploy' and the proxy will lack. Follow "
                + "'Turn TLS on' in docs/operate/upgrade.md");
        }
        return [.. edits.Except(lost)];
    }

    private static bool IsOwnTls(RoleSetting edit) =>
        edit is { Name: "--urls" or "--internal-urls", Value: { } urls }
        && urls.Contains("https:", StringComparison.Ordinal);

    private void Save(string name, IReadOnlyList<RoleSetting> settings)
    {
        ChangedDirectories.CreateAndFlush(directory.GetPath(OwnSettings.DirectoryName), RegionDirectory.OwnerOnly);
        var stem = directory.GetPath($"{OwnSettings.DirectoryName}/{name}");
        if (settings.Any(setting => setting.Kind == SettingKind.Json))
            AtomicFile.Write(stem + ".json", RoleFiles.FormatJson(settings), AtomicFile.OwnerOnly);
        if (settings.Any(setting => setting.Kind != SettingKind.Json))
            AtomicFile.Write(stem + ".conf", RoleFiles.FormatEnvironment(settings), AtomicFile.OwnerOnly);
    }

    private void CompareText(string name, string text)
    {
        var path = directory.GetPath(name);
        var isCarriedOver = RegionDescription.MillraceRoles.Contains(Path.GetFileNameWithoutExtension(name));
        if (isCarriedOver || !File.Exists(path) || File.ReadAllText(path).Trim() == text) return;
        _dropped.Add(name.Contains("/rabbitmq/", StringComparison.Ordinal)
            ? $"{name} was edited. Put your lines in 30-own.conf in the same directory"
            : $"{name} differed from the file in {RegionSecrets.DirectoryName}/, which now counts");
    }

    private void CompareVariables(RegionDescription region)
    {
        var path = directory.GetPath(ShellFiles.VariablesName);
        var variables = new ShellFiles(region, directory.GetSecrets(region)).GetVariables().ToDictionary();
        foreach (var line in File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            var parts = line.Split(['=', '\'', ' '], StringSplitOptions.RemoveEmptyEntries);
            if (parts is not [[not '#', ..] name, .. var words]) continue;
            var expected = variables.GetValueOrDefault(name)?.Where(word => word.Length > 0).ToHashSet();
            if (expected?.SetEquals(words) == true) continue;
            _dropped.Add($"{ShellFiles.VariablesName} was edited at '{name}'. Check {RegionDirectory.DescriptionName}");
        }
    }

    private void CompareSteps()
    {
        var path = directory.GetPath(ShellFiles.StepsName);
        if (!File.Exists(path)) return;
        if (!UneditedSteps.Contains(System.Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(path)))))
            _dropped.Add($"{ShellFiles.StepsName} was edited, or is older than release 0.7");
    }
}
