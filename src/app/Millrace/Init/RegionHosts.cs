using System.Text.RegularExpressions;
using Millrace.Hosting;
using Millrace.Imaging.Text;

namespace Millrace.Init;

/// <summary>The hosts of a region by role, and the stores that they use.</summary>
internal sealed partial record RegionHosts
{
    /// <summary>An example host list for help texts and error messages.</summary>
    public const string Example = "edge=edge-1,edge-2 worker=worker-1,worker-2 queue=queue-1,queue-2,queue-3 "
        + "manage=manage-1 database=database-1 store=http://store-1:8080/millrace ledger=none";

    private const string None = "none";
    private const int NameLengthMax = 253;
    private const int QueueHostsMax = 9;

    private static readonly (string Role, string Hosts)[] RequiredRoles =
    [
        ("edge", "the hosts that serve clients"), ("worker", "the hosts that convert images"),
        ("queue", "the RabbitMQ hosts (three are recommended)"), ("manage", "the hosts that manage tenants and keys"),
        ("database", "the PostgreSQL host"),
    ];

    private static readonly string[] MemberRoles = ["edge", "worker", "webhooks", "bill", "manage"];

    private static readonly string[] ValidKeys =
        [.. RequiredRoles.Select(one => one.Role), "webhooks", "bill", "store", "ledger", "region", "url", "join"];

    private static readonly string[] UrlKeys = ["store", "ledger", "url", "join"];

    // These roles exist once per installation, so a region that joins does not have them.
    private static readonly string[] GlobalRoles = ["manage", "database", "bill"];

    private readonly ILookup<string, string> _given;

    private RegionHosts(ILookup<string, string> given) => _given = given;

    /// <summary>The distinct hosts that run a Millrace role.</summary>
    public IReadOnlyList<string> Members => [.. MemberRoles.SelectMany(GetHosts).Distinct()];

    /// <summary>All distinct hosts, including queue and database hosts.</summary>
    public IReadOnlyList<string> All => [.. Members.Concat(GetHosts("queue")).Concat(GetHosts("database")).Distinct()];

    /// <summary>The URL of the object store including the bucket, or null if there is none.</summary>
    public Uri? Store => GetStoreUrl("store");

    /// <summary>The URL of the usage ledger, or null if there is none.</summary>
    public Uri? Ledger => GetStoreUrl("ledger");

    /// <summary>The region name under which usage is recorded.</summary>
    public string Region => _given["region"].FirstOrDefault("local");

    /// <summary>Whether the region uses the management service of an existing installation.</summary>
    public bool IsJoining => _given.Contains("join");

    /// <summary>The URLs of the management service, separated by commas.</summary>
    public string Management =>
        string.Join(',', IsJoining ? GetHosts("join") : GetHosts("manage").Select(host => $"http://{host}:9300"));

    /// <summary>Returns the distinct hosts of a role in the order in which they were specified.</summary>
    public IReadOnlyList<string> GetHosts(string role) => [.. _given[role].Distinct()];

    /// <summary>
    /// Parses <c>role=host,host</c> entries separated by whitespace. <c>#</c> starts a comment. If a role appears more
    /// than once, its hosts are merged.
    /// </summary>
    /// <exception cref="UsageException">The entries do not form a valid region.</exception>
    public static RegionHosts Parse(string text)
    {
        var words = text.Split('\n').SelectMany(line => line.Split('#')[0].Split(
            (char[]?)null, StringSplitOptions.RemoveEmptyEntries)).ToList();
        var given = words.Select(word => word.Split('=', 2)).Where(pair => pair.Length == 2)
            .SelectMany(pair => pair[1].Split(',').Select(value => (Role: pair[0], Value: value)))
            .ToLookup(pair => pair.Role, pair => pair.Value, StringComparer.Ordinal);
        var hosts = new RegionHosts(given);
        string[] failures =
        [
            .. words.Where(word => !word.Contains('=', StringComparison.Ordinal)).Select(word =>
                $"'{word}' is not in the format ROLE=HOSTS. Example: edge=edge-1,edge-2."),
            .. given.Select(role => role.Key).Except(ValidKeys).Select(role =>
                $"Unknown role '{role}'.{NearestName.Hint(role, ValidKeys)} Valid roles: "
                    + $"{string.Join(", ", ValidKeys)}."),
            .. RequiredRoles.Where(one => hosts.IsMissing(one.Role)).Select(one =>
                $"{one.Role} is missing. Specify {one.Hosts}, for example {GetExample(one.Role)}."),
            .. given.Where(role => !UrlKeys.Contains(role.Key)).SelectMany(ValidateNames),
            .. hosts.ValidateTopology(), .. hosts.ValidateStores(), .. hosts.ValidateIdentity(),
            .. hosts.IsJoining ? hosts.ValidateJoin() : [],
        ];
        return failures.Length == 0 ? hosts : throw new UsageException(failures);
    }

    /// <summary>Returns warnings about choices that are valid but might be unintended.</summary>
    public IEnumerable<string> GetWarnings()
    {
        if (GetHosts("queue").Count == 1)
            yield return "with one RabbitMQ host, conversions stop while it is down; three hosts tolerate one failure";
        if (Store is null)
        {
            yield return "with store=none, durable jobs, webhooks, stored originals and usage recording are disabled";
        }
        else if (Ledger is null)
        {
            yield return "without a usage database (ledger=URL), tenants cannot query their usage; billing is not "
                + "affected";
        }
        if (Store is not null && GetHosts("webhooks").Count == 0)
            yield return "without a webhooks host, job completion webhooks are not sent";
    }

    private static IEnumerable<string> ValidateNames(IGrouping<string, string> role)
    {
        foreach (var name in role)
        {
            if (!HostName().IsMatch(name) || name.Length > NameLengthMax)
                yield return $"{role.Key}: '{name}' is not a valid host name. Omit any scheme and port.";
            else if (name is "localhost" || name.StartsWith("127.", StringComparison.Ordinal))
                yield return $"{role.Key}: '{name}' is a loopback host. Use a name that the other hosts can reach.";
        }
    }

    private bool IsMissing(string role) => !_given.Contains(role) && !(IsJoining && GlobalRoles.Contains(role));

    private IEnumerable<string> ValidateIdentity()
    {
        if (GetHosts("region") is [var first, var second, ..])
        {
            yield return $"region: This directory describes the region '{first}', so it cannot describe '{second}'. "
                + "To add a region, use --join with a new --out directory.";
        }
        if (GetHosts("url").Count > 1) yield return "url: Specify only one URL. To change it, edit the 'hosts' file.";
        foreach (var url in GetHosts("url").Concat(GetHosts("join")).Where(url => !IsValidUrl(url)))
            yield return $"'{url}' is not a valid http or https URL.";
    }

    private IEnumerable<string> ValidateJoin()
    {
        foreach (var role in GlobalRoles.Where(_given.Contains))
        {
            yield return $"{role}: A region that joins uses the existing management service, database and billing. "
                + "Omit this role, and use a new --out directory.";
        }
        if (!_given.Contains("region")) yield return "region is missing. Name the new region, for example region=us.";
        if (!_given.Contains("url"))
            yield return "url is missing. Specify the region's public URL, for example url=https://us.example.com.";
        if (GetHosts("store") is [None]) yield return "store: A region that joins needs a bucket for its usage.";
    }

    private IEnumerable<string> ValidateTopology()
    {
        var queue = GetHosts("queue");
        if (queue.Count > 0 && queue.Count % 2 == 0)
        {
            yield return $"The RabbitMQ cluster for the queue has {queue.Count} hosts. It needs a majority, so it is "
                + $"no more fault-tolerant than a cluster of {queue.Count - 1}. Use an odd number of hosts.";
        }
        if (queue.Count > QueueHostsMax)
        {
            yield return $"The RabbitMQ cluster for the queue has {queue.Count} hosts. "
                + $"The maximum is {QueueHostsMax}.";
        }
        foreach (var host in queue.Where(host => char.IsAsciiDigit(host[^1]) && Address().IsMatch(host)))
            yield return $"queue: '{host}' is an IP address. Use a host name, which RabbitMQ needs to name the node.";
        if (!RegionName().IsMatch(Region))
            yield return $"region: '{Region}' must be 1 to 32 characters from a-z, 0-9 and '-'.";
        if (GetHosts("database").Count > 1)
        {
            yield return "The database has more than one host. Specify only the "
                + "primary.";
        }
    }

    private IEnumerable<string> ValidateStores()
    {
        var needsStore = GetHosts("webhooks").Concat(GetHosts("bill")).Concat(
            GetHosts("ledger").Where(ledger => ledger != None)).Any();
        var wrong = GetHosts("store") switch
        {
            [] => "The object store is missing. Specify the URL of an S3-compatible bucket, for example "
                + $"{GetExample("store")}, or use store=none to run without jobs, originals and usage recording.",
            [None] when needsStore => "The 'webhooks', 'bill' and 'ledger' entries require a store. Specify store=URL "
                + "or remove these entries.",
            [None] => null,
            [var bucket] when !IsValidUrl(bucket) || new Uri(bucket).Segments.Length != 2 =>
                $"store: '{bucket}' is not a valid bucket URL. Example: https://s3.example.com/millrace.",
            [_] => null,
            _ => "store: Specify only one URL. A region has exactly one object store.",
        };
        if (wrong is not null) yield return wrong;
        if (GetHosts("ledger") is not ([] or [None]) and var ledger && !(ledger.Count == 1 && IsValidUrl(ledger[0])))
            yield return $"ledger: '{ledger[^1]}' is invalid. Use one URL such as http://ledger-1:8000, or omit it.";
    }

    private Uri? GetStoreUrl(string store) => GetHosts(store) is [not None and var address] ? new Uri(address) : null;

    private static string GetExample(string role) => Example.Split(' ').First(
        word => word.StartsWith(role + "=", StringComparison.Ordinal));

    // URLs are written to shell and systemd environment files, so they cannot contain quotes or expansions.
    private static bool IsValidUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
        && address.UserInfo.Length == 0 && !text.AsSpan().ContainsAny("'\"`$\\");

    [GeneratedRegex(@"^(?!-)[A-Za-z0-9-]{1,63}(?<!-)(\.(?!-)[A-Za-z0-9-]{1,63}(?<!-))*$")]
    private static partial Regex HostName();

    [GeneratedRegex("^[a-z0-9-]{1,32}$")]
    private static partial Regex RegionName();

    [GeneratedRegex(@"^[0-9.]+$")]
    private static partial Regex Address();
}
