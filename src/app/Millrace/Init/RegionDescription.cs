namespace Millrace.Init;

/// <summary>The connections of a region that may be unencrypted.</summary>
internal enum PlainConnections
{
    None,

    /// <summary>Those to the object store and the ledger.</summary>
    Store,
    All,
}

/// <summary>The hosts and stores of a region, from which all of its files are generated.</summary>
internal sealed record RegionDescription
{
    /// <summary>The roles that Millrace runs, in the order in which changes are deployed.</summary>
    public static IReadOnlyList<string> MillraceRoles { get; } = ["manage", "worker", "edge", "webhooks", "bill"];

    /// <summary>All roles, in the order in which changes are deployed.</summary>
    public static IReadOnlyList<string> Roles { get; } = ["database", "queue", .. MillraceRoles];

    /// <summary>The hosts of each role.</summary>
    public required ILookup<string, string> Hosts { get; init; }

    /// <summary>The name under which usage is recorded.</summary>
    public required string Name { get; init; }

    /// <summary>The URL of the object store including the bucket, or null if there is none.</summary>
    public Uri? Store { get; init; }

    /// <summary>The URL of the usage ledger, or null if there is none.</summary>
    public Uri? Ledger { get; init; }

    /// <summary>The region's public URL, if it is known.</summary>
    public Uri? Url { get; init; }

    /// <summary>The management URLs of the installation that the region has joined. Empty for a first region.</summary>
    public IReadOnlyList<Uri> Join { get; init; } = [];

    public PlainConnections Plain { get; init; }

    public bool IsJoining => Join.Count > 0;

    public bool UsesTls => Plain != PlainConnections.All;

    /// <summary>The URL scheme of the connections between the region's hosts.</summary>
    public string Scheme => UsesTls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;

    public IReadOnlyList<Uri> Management =>
        IsJoining ? Join : [.. Hosts["manage"].Select(host => new Uri($"{Scheme}://{host}:9300"))];

    /// <summary>The management URLs as the value of <c>--management</c>.</summary>
    public string ManagementList => string.Join(',', Management.Select(url => url.OriginalString));

    /// <summary>Returns the hosts that have any of the roles, each once.</summary>
    public IReadOnlyList<string> GetHosts(IEnumerable<string> roles) =>
        [.. roles.SelectMany(role => Hosts[role]).Distinct()];

    /// <summary>Returns the text that <see cref="DescriptionParser"/> reads.</summary>
    public string Format()
    {
        (string Key, string? Value)[] entries =
        [
            ("region", Name),
            .. Roles.Select(role => (role, string.Join(',', Hosts[role]))),
            ("store", Store?.OriginalString ?? "none"),
            ("ledger", Ledger?.OriginalString),
            ("url", Url?.OriginalString),
            ("join", IsJoining ? ManagementList : null),
            ("plain", Plain.ToString().ToLowerInvariant()),
        ];
        var given = entries.Where(entry => entry.Value is { Length: > 0 });
        return string.Join('\n', given.Select(entry => $"{entry.Key}={entry.Value}"));
    }

    /// <summary>Returns warnings about choices that are valid but might be unintended.</summary>
    public IEnumerable<string> GetWarnings()
    {
        if (!UsesTls) yield return "with plain=all, secrets and images cross the network unencrypted";
        if (Hosts["queue"].Count() == 1)
            yield return "with one RabbitMQ host, conversions stop while it is down; three hosts tolerate one failure";
        if (Hosts["database"].Count() > 1)
            yield return "steps.sh installs PostgreSQL on the first database host; make the others its replicas";
        if (Store is null)
        {
            yield return "with store=none, durable jobs, webhooks, stored originals and usage recording are disabled";
        }
        else if (Ledger is null)
        {
            yield return "without a usage database (ledger=URL), tenants cannot query their usage; billing is not "
                + "affected";
        }
        if (Store is not null && !Hosts.Contains("webhooks"))
            yield return "without a webhooks host, job completion webhooks are not sent";
    }
}
