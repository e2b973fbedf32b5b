using Millrace.Connections;

namespace Millrace.Init;

/// <summary>Generates the files that the administration machine uses.</summary>
internal sealed class ShellFiles(RegionDescription region, RegionSecrets secrets)
{
    public const string StepsName = "steps.sh";
    public const string VariablesName = "region.env";
    public const string AuthoritiesName = "authorities.pem";

    private IReadOnlyList<string> Authorities =>
        [.. new[] { region.UsesTls ? HostSettings.AuthorityName : null, secrets.ManagementAuthority }
            .OfType<string>().Distinct()];

    /// <summary>Returns the files' contents, keyed by their path in the region's directory.</summary>
    public IEnumerable<KeyValuePair<string, string>> Build()
    {
        yield return new(StepsName, Samples.Read(region.IsJoining ? "join.sh" : StepsName));
        yield return new(VariablesName, string.Join('\n', [
            $"# Generated from {RegionDirectory.DescriptionName}. Load it in this directory: . ./{VariablesName}",
            .. GetVariables().Select(variable => $"{variable.Name}='{string.Join(' ', variable.Words)}'"),
            Export(CommandTls.AuthorityVariable, Authorities.Count > 0, AuthoritiesName),
            Export(
                CommandTls.CertificateVariable, region.UsesTls,
                $"{RegionSecrets.DirectoryName}/{RegionAuthority.AdminName}"),
            Samples.Read("functions.sh"),
        ]));
        if (Authorities.Count > 0)
            yield return new(AuthoritiesName, string.Join('\n', Authorities.Select(secrets.Export)));
    }

    // The shell may have loaded the file of another region before.
    private static string Export(string name, bool isNeeded, string file) =>
        isNeeded ? $"export {name}=\"$PWD/{file}\"" : $"unset {name}";

    public IEnumerable<(string Name, IEnumerable<string> Words)> GetVariables() =>
    [
        .. RegionDescription.MillraceRoles.Select(role => (role, region.Hosts[role])),
        ("edge_first", region.Hosts["edge"].Take(1)),
        ("manage_first", region.Hosts["manage"].Take(1)),
        ("queue", region.Hosts["queue"]),
        ("queue_first", region.Hosts["queue"].Take(1)),
        ("queue_others", region.Hosts["queue"].Skip(1)),
        ("database", region.Hosts["database"].Take(1)),
        ("database_others", region.Hosts["database"].Skip(1)),
        ("millrace", region.GetHosts(RegionDescription.MillraceRoles)),
        ("management", [region.ManagementList]),
        ("region_scheme", [region.Scheme]),
        ("region_name", [region.Name]),
        ("region_url", [region.Url?.OriginalString ?? ""]),
        ("region_store", [region.Store?.OriginalString ?? ""]),
        ("region_ledger", [region.Ledger?.OriginalString ?? ""]),
    ];
}
