using System.Net;
using System.Text.RegularExpressions;
using Millrace.Hosting;
using Millrace.Imaging.Text;

namespace Millrace.Init;

/// <summary>Reads and validates a <see cref="RegionDescription"/>.</summary>
internal sealed partial class DescriptionParser
{
    /// <summary>An example host list for help texts and error messages.</summary>
    public const string Example = "edge=edge-1,edge-2 worker=worker-1,worker-2 queue=queue-1,queue-2,queue-3 "
        + "manage=manage-1 database=database-1 store=https://s3.example.com/millrace ledger=none";

    private const string None = "none";
    private const int NameLengthMax = 253;
    private const int QueueHostsMax = 9;

    private static readonly (string Role, string Hosts)[] RequiredRoles =
    [
        ("edge", "the hosts that serve clients"), ("worker", "the hosts that convert images"),
        ("queue", "the RabbitMQ hosts (three are recommended)"), ("manage", "the hosts that manage tenants and keys"),
        ("database", "the PostgreSQL host"),
    ];

    private static readonly string[] ValidKeys =
        [.. RegionDescription.Roles, "store", "ledger", "region", "url", "join", "plain"];

    // These roles exist once per installation, so a region that joins does not have them.
    private static readonly string[] GlobalRoles = ["manage", "database", "bill"];

    private readonly ILookup<string, string> _given;

    private DescriptionParser(ILookup<string, string> given) => _given = given;

    private bool IsJoining => _given.Contains("join");

    private string Name => _given["region"].FirstOrDefault("local");

    // The last value counts, so that a later run can change it.
    private PlainConnections? Plain => _given["plain"].LastOrDefault(None) switch
    {
        None => PlainConnections.None,
        "store" => PlainConnections.Store,
        "all" => PlainConnections.All,
        _ => null,
    };

    /// <summary>
    /// Parses <c>role=host,host</c> entries separated by whitespace. <c>#</c> starts a comment. If a role appears more
    /// than once, its hosts are merged.
    /// </summary>
    /// <exception cref="UsageException">The entries do not form a valid region.</exception>
    public static RegionDescription Parse(string text)
    {
        var words = text.Split('\n').SelectMany(line => line.Split('#')[0].Split(
            (char[]?)null, StringSplitOptions.RemoveEmptyEntries)).ToList();
        var given = words.Select(word => word.Split('=', 2)).Where(pair => pair.Length == 2)
            .SelectMany(pair => pair[1].Split(',').Select(value => (Role: pair[0], Value: value)))
            .ToLookup(pair => pair.Role, pair => pair.Value, StringComparer.Ordinal);
        var parser = new DescriptionParser(given);
        string[] failures =
        [
            .. words.Where(word => !word.Contains('=', StringComparison.Ordinal)).Select(word =>
                $"'{word}' is not in the format ROLE=HOSTS. Example: edge=edge-1,edge-2."),
            .. given.Select(role => role.Key).Except(ValidKeys).Select(role =>
                $"Unknown role '{role}'.{NearestName.Hint(role, ValidKeys)} Valid roles: "
                    + $"{string.Join(", ", ValidKeys)}."),
            .. RequiredRoles.Where(one => parser.IsMissing(one.Role)).Select(one =>
                $"{one.Role} is missing. Specify {one.Hosts}, for example {GetExample(one.Role)}."),
            .. RegionDescription.Roles.SelectMany(parser.ValidateNames),
            .. FindAlike(RegionDescription.Roles.SelectMany(parser.Get), host => host)
                .Select(hosts => $"{hosts} are the same host. Use one spelling."),
            .. parser.ValidateQueue(), .. parser.ValidateStores(), .. parser.ValidateIdentity(),
            .. parser.ValidateEncryption(), .. parser.IsJoining ? parser.ValidateJoin() : [],
        ];
        return failures.Length == 0 ? parser.Describe() : throw new UsageException(failures);
    }

    private RegionDescription Describe() => new()
    {
        Hosts = RegionDescription.Roles.SelectMany(Get, (role, host) => (Role: role, Host: host))
            .ToLookup(pair => pair.Role, pair => pair.Host),
        Name = Name,
        Store = GetUrls("store").SingleOrDefault(),
        Ledger = GetUrls("ledger").SingleOrDefault(),
        Url = GetUrls("url").SingleOrDefault(),
        Join = [.. GetUrls("join")],
        Plain = Plain!.Value,
    };

    private IReadOnlyList<string> Get(string key) => [.. _given[key].Distinct()];

    private IEnumerable<Uri> GetUrls(string key) => Get(key).Where(IsValidUrl).Select(url => new Uri(url));

    private IEnumerable<string> ValidateNames(string role)
    {
        foreach (var name in Get(role))
        {
            if (!IsValidHost(name))
                yield return $"{role}: '{name}' is not a valid host name or IPv4 address without a scheme and port.";
            else if (name is "localhost" || name.StartsWith("127.", StringComparison.Ordinal))
                yield return $"{role}: '{name}' is a loopback host. Use a name that the other hosts can reach.";
            else if (RegionDirectory.ReservedNames.Contains(name))
                yield return $"{role}: The region's directory needs the name '{name}'. Use the host's full name.";
        }
    }

    private static bool IsValidHost(string name) => Address().IsMatch(name)
        ? IPAddress.TryParse(name, out _)
        : HostName().IsMatch(name) && name.Length <= NameLengthMax;

    private static IEnumerable<string> FindAlike(IEnumerable<string> hosts, Func<string, string> getName) =>
        hosts.Distinct().GroupBy(getName, StringComparer.OrdinalIgnoreCase).Where(group => group.Count() > 1)
            .Select(group => $"'{string.Join("' and '", group)}'");

    private bool IsMissing(string role) => !_given.Contains(role) && !(IsJoining && GlobalRoles.Contains(role));

    private IEnumerable<string> ValidateIdentity()
    {
        if (Get("region") is [var first, var second, ..])
        {
            yield return $"region: This directory describes the region '{first}', so it cannot describe '{second}'. "
                + "To add a region, use --join with a new --out directory.";
        }
        if (!RegionName().IsMatch(Name))
            yield return $"region: '{Name}' must be 1 to 32 characters from a-z, 0-9 and '-'.";
        if (Get("url").Count > 1)
            yield return $"url: Specify only one URL. To change it, edit {RegionDirectory.DescriptionName}.";
        foreach (var url in Get("url").Concat(Get("join")).Where(url => !IsValidUrl(url)))
            yield return $"'{url}' is not a valid http or https URL.";
    }

    private IEnumerable<string> ValidateEncryption()
    {
        if (Plain is null) yield return $"plain: '{_given["plain"].Last()}' must be none, store or all.";
        if (Plain is null or PlainConnections.All) yield break;
        foreach (var url in GetPlainUrls("join", "url"))
        {
            yield return $"'{url}' would carry tenants' secrets between regions unencrypted. Use https://, or add "
                + "--plain if the network is encrypted.";
        }
        if (Plain is PlainConnections.Store) yield break;
        foreach (var url in GetPlainUrls("store", "ledger"))
        {
            yield return $"'{url}' would carry tenants' data unencrypted. Use https://, or add --plain-store if that "
                + "network is private.";
        }
    }

    private IEnumerable<string> GetPlainUrls(params string[] keys) =>
        keys.SelectMany(GetUrls).Where(url => url.Scheme == Uri.UriSchemeHttp).Select(url => url.OriginalString);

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
        if (Get("store") is [None]) yield return "store: A region that joins needs a bucket for its usage.";
        if (GetUrls("join").DistinctBy(url => url.Scheme).Count() > 1)
        {
            yield return "join: The URLs must have the same scheme. To change them, edit "
                + $"{RegionDirectory.DescriptionName}.";
        }
    }

    private IEnumerable<string> ValidateQueue()
    {
        var queue = Get("queue");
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
        foreach (var host in queue.Where(host => Address().IsMatch(host)))
            yield return $"queue: '{host}' is an IP address. Use a host name, which RabbitMQ needs to name the node.";
        foreach (var hosts in FindAlike(queue.Where(host => !Address().IsMatch(host)), host => host.Split('.')[0]))
            yield return $"queue: {hosts} must differ before the first dot, because that part names the node.";
    }

    private IEnumerable<string> ValidateStores()
    {
        var needsStore = Get("webhooks").Concat(Get("bill")).Concat(Get("ledger").Where(url => url != None)).Any();
        var wrong = Get("store") switch
        {
            [] => "The object store is missing. Specify the URL of an S3-compatible bucket, for example "
                + $"{GetExample("store")}, or use store=none to run without jobs, originals and usage recording.",
            [None] when needsStore => "The 'webhooks', 'bill' and 'ledger' entries require a store. Specify store=URL "
                + "or remove these entries.",
            [None] => null,
            [var bucket] when !IsValidUrl(bucket) || new Uri(bucket).Segments.Length != 2 =>
                $"store: '{bucket}' is not a valid bucket URL. Example: https://s3.example.com/millrace.",
            [_] => null,
            _ => $"store: A region has exactly one object store. To change it, edit {RegionDirectory.DescriptionName}.",
        };
        if (wrong is not null) yield return wrong;
        if (Get("ledger") is not ([] or [None]) and var ledger && !(ledger.Count == 1 && IsValidUrl(ledger[0])))
            yield return $"ledger: '{ledger[^1]}' is invalid. Use one URL such as https://ledger-1:8000, or omit it.";
    }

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
