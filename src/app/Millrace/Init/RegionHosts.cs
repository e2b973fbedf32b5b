using System.Text.RegularExpressions;
using Millrace.Hosting.Roles;
using Millrace.Imaging.Text;

namespace Millrace.Init;

/// <summary>Which hosts have which role in a region, and the stores that they use. Pure.</summary>
internal sealed partial record RegionHosts
{
    /// <summary>What it looks like.</summary>
    public const string Example = "edge=edge-1,edge-2 worker=worker-1,worker-2 queue=queue-1,queue-2,queue-3 "
        + "manage=manage-1 database=database-1 store=http://store-1:8080/millrace ledger=none";

    private const string None = "none";
    private const int NameLengthMax = 253;
    private const int QueueHostsMax = 9;

    private static readonly (string Role, string Hosts)[] Wanted =
    [
        ("edge", "who serves clients"), ("worker", "who converts images"), ("queue", "who runs RabbitMQ: three"),
        ("manage", "who keeps tenants and keys"), ("database", "the one with PostgreSQL"),
    ];

    private static readonly string[] MemberRoles = ["edge", "worker", "webhooks", "bill", "manage"];

    private static readonly string[] Words =
        [.. Wanted.Select(one => one.Role), "webhooks", "bill", "store", "ledger", "region"];

    private readonly ILookup<string, string> _given;

    private RegionHosts(ILookup<string, string> given) => _given = given;

    /// <summary>Hosts that run a role of this program, each once.</summary>
    public IReadOnlyList<string> Members => [.. MemberRoles.SelectMany(Of).Distinct()];

    /// <summary>All hosts, each once.</summary>
    public IReadOnlyList<string> All => [.. Members.Concat(Of("queue")).Concat(Of("database")).Distinct()];

    /// <summary>The object store with its bucket; null: none.</summary>
    public Uri? Store => AddressOf("store");

    /// <summary>The usage ledger; null: none.</summary>
    public Uri? Ledger => AddressOf("ledger");

    /// <summary>What records of usage are kept under.</summary>
    public string Region => _given["region"].FirstOrDefault("local");

    /// <summary>The hosts of a role, each once, in the order in which they were given.</summary>
    public IReadOnlyList<string> Of(string role) => [.. _given[role].Distinct()];

    /// <summary>
    /// Reads <c>role=host,host</c>, divided by blanks or lines, with comments behind <c>#</c>. A role that is there
    /// twice has the hosts of both.
    /// </summary>
    /// <exception cref="SettingsException">It cannot be a region; the message says why, and what to do.</exception>
    public static RegionHosts Read(string text)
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
                $"'{word}' is no role with its hosts; write for example edge=edge-1,edge-2."),
            .. given.Select(role => role.Key).Except(Words).Select(role =>
                $"There is no role '{role}'.{NearestName.Hint(role, Words)} There are: {string.Join(", ", Words)}."),
            .. Wanted.Where(one => !given.Contains(one.Role)).Select(one =>
                $"{one.Role} is missing: {one.Hosts}, for example {ExampleOf(one.Role)}."),
            .. given.Where(role => role.Key is not ("store" or "ledger")).SelectMany(WrongNames),
            .. hosts.WrongCounts(), .. hosts.WrongStores(),
        ];
        return failures.Length == 0 ? hosts : throw new SettingsException(failures);
    }

    /// <summary>What works and may not be what was meant, a sentence each.</summary>
    public IEnumerable<string> Notes()
    {
        if (Of("queue").Count == 1)
            yield return "there is one RabbitMQ host: while it is away nothing is converted; three bear one loss";
        if (Store is null)
            yield return "store=none: there are no durable jobs, no webhooks, and usage is not recorded";
        else if (Ledger is null)
            yield return "there is no ledger: tenants cannot look at their usage; bills lack nothing";
        if (Store is not null && Of("webhooks").Count == 0)
            yield return "there is no host with webhooks: nobody is told of the end of a job";
    }

    private static IEnumerable<string> WrongNames(IGrouping<string, string> role)
    {
        foreach (var name in role)
        {
            if (!HostName().IsMatch(name) || name.Length > NameLengthMax)
                yield return $"{role.Key}: '{name}' is no host's name; give its name alone, without a port.";
            else if (name is "localhost" || name.StartsWith("127.", StringComparison.Ordinal))
                yield return $"{role.Key}: '{name}' is each host itself; give the name by which others reach it.";
        }
    }

    private IEnumerable<string> WrongCounts()
    {
        var queue = Of("queue");
        if (queue.Count > 0 && queue.Count % 2 == 0)
        {
            yield return $"queue has {queue.Count} hosts: the cluster works while more than half of them do, so "
                + $"{queue.Count} bear no more losses than {queue.Count - 1}: give one more, or one less.";
        }
        if (queue.Count > QueueHostsMax) yield return $"queue has {queue.Count} hosts: {QueueHostsMax} at most.";
        foreach (var host in queue.Where(host => char.IsAsciiDigit(host[^1]) && Address().IsMatch(host)))
            yield return $"queue: '{host}' is an address, and RabbitMQ names its nodes by host names; give its name.";
        if (!RegionName().IsMatch(Region)) yield return $"region: '{Region}' must be 1 to 32 of a-z, 0-9 and '-'.";
        if (Of("database").Count > 1) yield return "database has several hosts; name the one that is written to.";
    }

    private IEnumerable<string> WrongStores()
    {
        var needsStore = Of("webhooks").Concat(Of("bill")).Concat(Of("ledger").Where(ledger => ledger != None)).Any();
        var wrong = Of("store") switch
        {
            [] => "store is missing: where objects are kept, by S3's interface, with the bucket: "
                + $"{ExampleOf("store")}; or store=none, without durable jobs and usage.",
            [None] when needsStore => "webhooks, bill and ledger need a store: name one, or leave them out.",
            [None] => null,
            [var bucket] when !IsAddress(bucket) || new Uri(bucket).Segments.Length != 2 =>
                $"store: '{bucket}' is no address with a bucket such as https://s3.example.com/millrace.",
            [_] => null,
            _ => "store has several addresses; a region has one.",
        };
        if (wrong is not null) yield return wrong;
        if (Of("ledger") is not ([] or [None]) and var ledger && !(ledger.Count == 1 && IsAddress(ledger[0])))
            yield return $"ledger: '{ledger[^1]}' is no address such as http://ledger-1:8000; or leave it out.";
    }

    private Uri? AddressOf(string store) => Of(store) is [not None and var address] ? new Uri(address) : null;

    private static string ExampleOf(string role) => Example.Split(' ').First(
        word => word.StartsWith(role + "=", StringComparison.Ordinal));

    private static bool IsAddress(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
        && address.UserInfo.Length == 0;

    [GeneratedRegex(@"^(?!-)[A-Za-z0-9-]{1,63}(?<!-)(\.(?!-)[A-Za-z0-9-]{1,63}(?<!-))*$")]
    private static partial Regex HostName();

    [GeneratedRegex("^[a-z0-9-]{1,32}$")]
    private static partial Regex RegionName();

    [GeneratedRegex(@"^[0-9.]+$")]
    private static partial Regex Address();
}
