using Millrace.Configuration;

namespace Millrace.Init;

/// <summary>Derives the settings of a role on one host from the description of the region.</summary>
internal sealed class HostSettings(RegionDescription region, RegionSecrets secrets, string host)
{
    public const string Directory = "/etc/millrace/";
    public const string CertificateName = "host.pem";
    public const string AuthorityName = "authority.pem";

    private const string Certificate = Directory + CertificateName;
    private const string Authority = Directory + AuthorityName;
    private const string PostgresPassword = Directory + RegionSecrets.PostgresName;

    /// <summary>Whether management reads the stores for reports and budgets, as it does on a single server.</summary>
    public bool HasReports { get; init; }

    public IReadOnlyList<RoleSetting> Build(string role) => role switch
    {
        "edge" => [.. Listen("http", 8080), .. Edge(), .. Queue(), .. Feed(), .. Stores(), .. Metering(role)],
        "worker" => [.. Listen("http", 9100), .. Worker(), .. Queue(), .. Stores(), .. Metering(role)],
        "webhooks" => [.. Listen("http", 9200), .. Queue(), .. Feed(), .. Store(), RegionName()],
        "manage" => [.. Listen(region.Scheme, 9300), .. Manage(), .. Reports()],
        _ => [.. Listen("http", 9400), .. Stores(), .. Bill()],
    };

    private static RoleSetting[] Listen(string scheme, int port) =>
        [Option("--urls", FormattableString.Invariant($"{scheme}://0.0.0.0:{port}")), Option("--log", "json")];

    private IEnumerable<RoleSetting> Edge()
    {
        yield return Option("--internal-urls", $"{region.Scheme}://0.0.0.0:9000");
        yield return Option("--advertise", $"{region.Scheme}://{host}:9000");
        yield return Option("--secret-file", Directory + RegionSecrets.RegionName);
        yield return Json("Pictures:Cache:Folder", "/var/lib/millrace-edge/pictures");
        if (region.Store is not null) yield return Json("Pictures:Cache:SharedKeep", "7.00:00:00");
        if (!region.UsesTls) yield break;
        yield return Json("Edge:Internal:Certificate", Certificate);
        yield return Json("Edge:Internal:CertificateKey", Certificate);
        yield return Json("Edge:Internal:ClientAuthority", Authority);
    }

    private IEnumerable<RoleSetting> Worker()
    {
        yield return Option("--secret-file", Directory + RegionSecrets.RegionName);
        if (!region.UsesTls) yield break;
        yield return Json("Worker:Edges:CertificatePath", Certificate);
        yield return Json("Worker:Edges:AuthorityPath", Authority);
    }

    private IEnumerable<RoleSetting> Manage()
    {
        // Management verifies a feed credential against its database, so it needs no copy.
        if (secrets.FeedName == RegionSecrets.FeedSecretName)
            yield return Option("--secret-file", Directory + secrets.FeedName);
        yield return Option("--database", GetConnectionString());
        yield return Option("--password-file", PostgresPassword);
        yield return Json("Management:Store:DeletionGrace", "30.00:00:00");
        if (!region.UsesTls) yield break;
        yield return Json("Kestrel:Certificates:Default:Path", Certificate);
        yield return Json("Kestrel:Certificates:Default:KeyPath", Certificate);
    }

    private RoleSetting[] Reports() => HasReports ? [.. Stores(), RegionName()] : [];

    private RoleSetting[] Bill() =>
    [
        Json("Billing:WorkFolder", "/var/lib/millrace-bill/work"),
        Json("Billing:Seller", "Millrace"),
        Json("Management:Store:Postgres", GetConnectionString()),
        Json("Management:Store:PasswordFile", PostgresPassword),
        Json("Management:Store:SealFile", "/var/lib/millrace-bill/seal"),
    ];

    // The keywords have no spaces, because systemd splits the options there.
    private string GetConnectionString()
    {
        var hosts = region.Hosts["database"].ToList();
        var text = $"Host={string.Join(',', hosts)};Database={RegionSecrets.User};Username={RegionSecrets.User}";
        if (hosts.Count > 1) text += ";TargetSessionAttributes=read-write";
        if (!region.UsesTls) return text;
        var authority = secrets.Has(RegionSecrets.DatabaseAuthorityName)
            ? Directory + RegionSecrets.DatabaseAuthorityName
            : Authority;
        return $"{text};SslMode=VerifyFull;RootCertificate={authority}";
    }

    private IEnumerable<RoleSetting> Queue()
    {
        var nodes = region.Hosts["queue"]
            .Select(node => region.UsesTls ? $"amqps://{node}:5671" : $"amqp://{node}:5672");
        yield return Option("--brokers", string.Join(';', nodes));
        yield return Json("Queue:Rabbit:UserFile", Directory + RegionSecrets.RabbitUserName);
        yield return Json("Queue:Rabbit:PasswordFile", Directory + RegionSecrets.RabbitName);
        if (region.UsesTls) yield return Json("Queue:Rabbit:CaFile", Authority);
    }

    private IEnumerable<RoleSetting> Feed()
    {
        yield return Option("--management", region.ManagementList);
        yield return Option("--feed-secret-file", Directory + secrets.FeedName);
        if (secrets.ManagementAuthority is { } authority)
            yield return Json("Identity:Feed:CaFile", Directory + authority);
    }

    private IEnumerable<RoleSetting> Stores() => Store().Concat(Ledger());

    private RoleSetting[] Store() => region.Store is not { } store ? [] :
    [
        .. secrets.ReadStoreKeys(),
        Json("Storage:S3:Endpoint", store.GetLeftPart(UriPartial.Authority)),
        Json("Storage:S3:Bucket", store.AbsolutePath.Trim('/')),
        Json("Storage:S3:Region", GetSigningRegion(store)),
    ];

    private RoleSetting[] Ledger() => region.Ledger is not { } ledger ? [] :
    [
        Json("Ledger:Dynamo:Endpoint", ledger.GetLeftPart(UriPartial.Authority)),
        Json("Ledger:Dynamo:Region", GetSigningRegion(ledger)),
        Json("Ledger:Dynamo:Table", ledger.AbsolutePath.Trim('/') is { Length: > 0 } table ? table : "millrace-usage"),
    ];

    private RoleSetting[] Metering(string role) =>
    [
        region.Store is null
            ? Json("Metering:Enabled", false)
            : Json("Metering:Folder", $"/var/lib/millrace-{role}/usage"),
        RegionName(),
    ];

    private RoleSetting RegionName() => Json("Metering:Region", region.Name);

    private static string GetSigningRegion(Uri address) => AwsRegions.FromEndpoint(address) ?? AwsRegions.Default;

    private static RoleSetting Option(string name, string value) => new(SettingKind.Option, name, value);

    private static RoleSetting Json<T>(string name, T value) => RoleFiles.CreateJson(name, value);
}
