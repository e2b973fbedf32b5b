using System.Security.Cryptography;
using Millrace.Core.Certificates;
using Millrace.Hosting;
using Millrace.Primitives.Files;

namespace Millrace.Init;

/// <summary>What a run of <c>millrace init region</c> has changed.</summary>
/// <param name="NewRoles">The roles that hosts did not have before, as <c>ROLE on HOST</c>.</param>
/// <param name="ChangedRoles">The roles whose files have changed on a host that already had them.</param>
/// <param name="RemovedRoles">The roles that hosts no longer have, as <c>ROLE on HOST</c>.</param>
/// <param name="Written">The files that were written.</param>
/// <param name="Kept">The proxy configurations that the operator has edited.</param>
/// <param name="SwitchesTls">Whether TLS was turned on or off.</param>
internal sealed record RegionChanges(
    IReadOnlyList<string> NewRoles, IReadOnlyList<string> ChangedRoles, IReadOnlyList<string> RemovedRoles,
    IReadOnlyList<string> Written, IReadOnlyList<string> Kept, bool SwitchesTls);

/// <summary>
/// The setup directory of a region. The description, the secrets and the operator's settings are its inputs. All other
/// files are generated from them, including one subdirectory per host with the files for that host's <c>/etc</c>.
/// </summary>
/// <param name="path">The directory, which is created if it does not exist.</param>
internal sealed class RegionDirectory(string path)
{
    public const string DescriptionName = "region.conf";

    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private const string PlanName = "standard.json";
    private const string Head = "# The description of the region. After a change, run 'millrace init region' here.";

    /// <summary>The directory's own entries, which hosts therefore cannot be named after.</summary>
    public static IReadOnlyList<string> ReservedNames { get; } =
    [
        DescriptionName, PlanName, OwnSettings.DirectoryName, RegionSecrets.DirectoryName, ProxyFiles.DirectoryName,
        ShellFiles.StepsName, ShellFiles.VariablesName, ShellFiles.AuthoritiesName, DirectoryConversion.BackupName,
    ];

    public string FullPath => path;

    /// <summary>Whether the directory has a description.</summary>
    public bool Exists => File.Exists(GetPath(DescriptionName));

    public OwnSettings Own => new(GetPath(OwnSettings.DirectoryName));

    public string GetPath(string name) => Path.Combine(path, name);

    public RegionSecrets GetSecrets(RegionDescription region) => new(GetPath(RegionSecrets.DirectoryName), region);

    /// <summary>Returns the saved description, extended with entries in the same format.</summary>
    /// <exception cref="UsageException">The result is not a valid region.</exception>
    public RegionDescription Describe(string given)
    {
        var saved = Exists ? File.ReadAllText(GetPath(DescriptionName)) : "";
        var region = DescriptionParser.Parse($"{saved}\n{given}");
        if (new GeneratedFiles(path).Region is not { } name || name == region.Name) return region;
        throw new UsageException(
            $"region: The name of a region cannot change, because its usage is recorded under it. Use region={name}.");
    }

    /// <summary>Writes the description, after the comments of the saved one.</summary>
    public void Save(RegionDescription region)
    {
        var comments = Exists
            ? File.ReadLines(GetPath(DescriptionName)).Select(line => line.Split('#', 2))
                .Where(parts => parts.Length > 1).Select(parts => "#" + parts[1])
            : [Head];
        AtomicFile.Write(
            GetPath(DescriptionName), string.Join('\n', comments.Append(region.Format())), AtomicFile.Readable);
    }

    /// <summary>Creates the secrets and certificates that the region lacks.</summary>
    /// <param name="joinAuthority">The authority of the management service that the region joins, if given.</param>
    /// <param name="renews">Whether to issue all certificates again.</param>
    public void UpdateSecrets(RegionDescription region, FileInfo? joinAuthority, bool renews)
    {
        var authority = joinAuthority is null ? null : ReadAuthority(joinAuthority);
        ChangedDirectories.CreateAndFlush(path, OwnerOnly);
        ChangedDirectories.CreateAndFlush(GetPath(RegionSecrets.DirectoryName), OwnerOnly);
        var secrets = GetSecrets(region);
        if (!Exists) secrets.Create();
        if (authority is not null) secrets.Write(RegionSecrets.JoinAuthorityName, authority);
        if (region.UsesTls) new RegionAuthority(region, secrets, TimeProvider.System).Update(renews);
    }

    /// <summary>Generates all files.</summary>
    /// <exception cref="UsageException">A generated file was edited.</exception>
    public RegionChanges Generate(RegionDescription region)
    {
        var secrets = GetSecrets(region);
        var generated = new GeneratedFiles(path);
        var previous = generated.Previous.Select(Path.GetFileName).ToList();

        // Without its credential, the region would silently return to the shared secret.
        if (previous.Contains(RegionSecrets.FeedCredentialName)) secrets.Read(RegionSecrets.FeedCredentialName);
        var roles = (
            from role in RegionDescription.Roles
            from host in region.Hosts[role]
            let files = new HostFiles(region, secrets, Own, host).Build(role)
            let isNew = role != "database" && !File.Exists(GetPath(GetRoleFile(role, host)))
            select (Role: role, Host: host, Files: files, IsNew: isNew)).ToList();
        var all = roles.SelectMany(role => role.Files).DistinctBy(file => file.Key)
            .Concat(new ProxyFiles(region, secrets).Build()).Concat(new ShellFiles(region, secrets).Build());
        var (written, kept) = generated.Write(region.Name, all.ToDictionary());
        ChangedDirectories.CreateAndFlush(GetPath(OwnSettings.DirectoryName), OwnerOnly);
        if (!region.IsJoining && !File.Exists(GetPath(PlanName)))
            AtomicFile.Write(GetPath(PlanName), Samples.Read(PlanName), AtomicFile.Readable);
        var hadTls = previous.Count == 0 ? region.UsesTls : previous.Contains(HostSettings.CertificateName);
        var changed = roles.Where(role => !role.IsNew && role.Files.Keys.Any(written.Contains));
        return new(
            [.. roles.Where(role => role.IsNew).Select(role => $"{role.Role} on {role.Host}")],
            [.. changed.Select(role => role.Role).Distinct()], [.. FindRemovedRoles(region, generated.Previous)],
            written, kept, hadTls != region.UsesTls);
    }

    private static IEnumerable<string> FindRemovedRoles(RegionDescription region, IEnumerable<string> previous) =>
        from name in previous
        let host = name.Split('/')[0]
        from role in RegionDescription.Roles
        where name == GetRoleFile(role, host) && !region.Hosts[role].Contains(host)
        select $"{role} on {host}";

    // Every host of a role has this file, except that a database has none without TLS.
    private static string GetRoleFile(string role, string host) => role switch
    {
        "database" => $"{host}/postgres/tls.sql",
        "queue" => $"{host}/rabbitmq/{HostFiles.RabbitSettings}",
        _ => $"{host}/millrace/{role}.conf",
    };

    // Copies only the certificates, because the file might also have a key.
    private static string ReadAuthority(FileInfo file)
    {
        try
        {
            return CertificateFiles.LoadAll(file.FullName).ExportCertificatePems();
        }
        catch (CryptographicException exception)
        {
            throw new UsageException($"--join-authority: '{file}' does not contain a certificate.", exception);
        }
    }
}
