using Millrace.Hosting;
using Millrace.Hosting.Configuration;
using Millrace.Init;
using Millrace.Management.Store;

namespace Millrace.Move;

/// <summary>
/// The directory of the region that is filled. Its engines are reached with the files that its hosts get, so the copy
/// is where the roles will look for it.
/// </summary>
internal sealed class TargetRegion
{
    private const string TokenName = "owner.token";

    private readonly RegionDirectory _directory;
    private readonly RegionDescription _region;

    /// <exception cref="UsageException">The directory has no valid region.</exception>
    public TargetRegion(string path)
    {
        _directory = new(path);
        if (!_directory.Exists)
            throw new UsageException($"'{path}' has no region. Create it with 'millrace init region'.");
        _region = _directory.Describe("");
        _directory.Own.Validate(_region);
    }

    public string Name => _region.Name;

    public Uri? Url => _region.Url;

    private RegionSecrets Secrets => _directory.GetSecrets(_region);

    public string GetPath(string name) => _directory.GetPath(name);

    /// <summary>Says why the region could not replace the server.</summary>
    /// <param name="name">The server's own region name.</param>
    public IEnumerable<string> FindObstacles(string name)
    {
        if (_region.IsJoining) yield return "The region joins another installation. Move to a first region instead.";
        if (_region.Store is null) yield return "The region has no bucket. Set store= in its region.conf.";
        if (Url is null) yield return "The region has no public URL. Set url= in its region.conf to the server's.";
        if (!_region.Hosts.Contains("webhooks"))
            yield return "The region would send no webhooks. Add webhooks=HOST to its region.conf.";
        if (Name == name) yield break;
        yield return $"The region is named '{Name}', but the server's usage and jobs belong to '{name}'. Create the "
            + $"region's directory again with region={name}.";
    }

    /// <summary>Returns whether the operator has set or removed a setting for any role.</summary>
    public bool Overrides(string key) => _directory.Own.Overrides(_region, RoleFiles.CreateJson(key, ""));

    /// <summary>Gives the roles the server's settings.</summary>
    public void AdoptSettings(IReadOnlyList<RoleSetting> settings)
    {
        _directory.Own.WriteServer(settings);
        _directory.Own.Validate(_region);
        _directory.Generate(_region);
    }

    /// <summary>Replaces the seal, and removes the owner token of an earlier copy.</summary>
    public void AdoptSeal(string seal)
    {
        Secrets.Write(RegionSecrets.SealName, seal);
        File.Delete(Secrets.GetPath(TokenName));
    }

    public void SaveOwnerToken(string token) => Secrets.Write(TokenName, token);

    /// <summary>Lets <c>start_roles</c> see the server's marker, which is deleted to go back.</summary>
    public void LinkMarker(string marker)
    {
        var link = GetPath($"{MoveJournal.DirectoryName}/marker");
        File.Delete(link);
        File.CreateSymbolicLink(link, marker);
    }

    /// <summary>Returns management's connection settings.</summary>
    public StoreOptions ReadDatabase()
    {
        _directory.UpdateSecrets(_region, joinAuthority: null, renews: false);
        _directory.Generate(_region);
        var settings = ReadRole("manage");
        return new()
        {
            Postgres = settings.GetValueOrDefault("--database") is { } text && text.Contains('=')
                ? text
                : throw new UsageException("The region's --database must be a PostgreSQL connection string."),
            PasswordFile = settings.GetValueOrDefault("--password-file") ?? "",
            StatementTimeout = TimeSpan.FromMinutes(5),
        };
    }

    /// <summary>Opens an edge's stores. From then on, this process uses the edge's AWS credentials, if any.</summary>
    public StoreClients OpenStores()
    {
        var settings = ReadRole("edge");
        var variables = settings.Where(setting => setting.Key.StartsWith("AWS_", StringComparison.Ordinal)).ToList();
        if (settings.ContainsKey("AWS_ACCESS_KEY_ID")) Environment.SetEnvironmentVariable("AWS_SESSION_TOKEN", null);
        foreach (var (name, value) in variables) Environment.SetEnvironmentVariable(name, value);
        return new(settings);
    }

    // Returns the settings, variables and options of a role's first host, with its paths in this directory.
    private Dictionary<string, string?> ReadRole(string role)
    {
        var folder = GetPath($"{_region.Hosts[role].First()}/millrace/");
        using var file = new ConfigurationManager();
        Settings.AddFile(file, $"{folder}{role}.json");
        var settings = new Dictionary<string, string?>(file.AsEnumerable(), StringComparer.OrdinalIgnoreCase);
        foreach (var setting in RoleFiles.ReadEnvironment($"{folder}{role}.conf"))
        {
            settings[setting.Name.Replace("__", ":", StringComparison.Ordinal)] =
                setting.Value!.Trim('"', '\'').Replace(HostSettings.Directory, folder, StringComparison.Ordinal);
        }
        return settings;
    }
}
