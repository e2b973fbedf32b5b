using Millrace.Core.Identity;
using Millrace.Core.Outbound;
using Millrace.Imaging.Dialects;

namespace Millrace.Core.Webhooks;

/// <summary>
/// An immutable lookup table of the tenants' webhook endpoints. Edges and senders both use it, so that an edge does not
/// accept a webhook that a sender cannot deliver.
/// </summary>
public sealed class WebhookDirectory
{
    private const int NameLengthMax = 64;

    private readonly Dictionary<(string Tenant, string Name), WebhookEndpoint> _byName = [];
    private readonly Dictionary<string, List<WebhookEndpoint>> _byTenant = [];
    private readonly Dictionary<(string Tenant, string Name), string> _rejected = [];

    private WebhookDirectory(IEnumerable<WebhookEndpoint> endpoints)
    {
        foreach (var endpoint in endpoints)
        {
            _byName[(endpoint.Tenant, endpoint.Name)] = endpoint;
            if (!_byTenant.TryGetValue(endpoint.Tenant, out var own)) _byTenant[endpoint.Tenant] = own = [];
            own.Add(endpoint);
        }
    }

    /// <summary>A directory with no endpoints.</summary>
    public static WebhookDirectory Empty { get; } = new([]);

    /// <summary>Validates the settings and returns one message per error. The messages contain no secrets.</summary>
    public static IReadOnlyList<string> Validate(WebhookSettings settings, OutboundRules rules)
    {
        if (settings.Endpoints.Count > WebhookSettings.EndpointsMax)
            return [$"Webhooks:Endpoints must not have more than {WebhookSettings.EndpointsMax} entries."];
        var names = new HashSet<(string, string)>();
        var failures = new List<string>();
        foreach (var (index, endpoint) in settings.Endpoints.Index())
        {
            var place = FormattableString.Invariant($"Webhooks:Endpoints:{index}");
            failures.AddRange(Validate(endpoint, rules).Select(failure => $"{place}: {failure}"));
            if (!names.Add((endpoint.Tenant, endpoint.Name)))
                failures.Add($"{place}: The endpoint '{endpoint}' is defined more than once.");
        }
        return failures;
    }

    /// <summary>Creates a directory from the settings.</summary>
    /// <exception cref="ArgumentException">The settings are invalid.</exception>
    public static WebhookDirectory Create(WebhookSettings settings, OutboundRules rules)
    {
        if (Validate(settings, rules) is [var first, ..]) throw new ArgumentException(first, nameof(settings));
        return new(settings.Endpoints.Select(each => new WebhookEndpoint(
            each.Tenant, each.Name, OutboundUrl.Check(each.Url, rules).Value!, ParseEvents(each.Types))));
    }

    /// <summary>
    /// Creates a directory from the endpoints that the management service reports for one tenant. If the outbound rules
    /// block an endpoint's URL, only the endpoint's name and the reason are retained.
    /// </summary>
    public static WebhookDirectory Create(string tenant, IReadOnlyList<TenantEndpoint> endpoints, OutboundRules rules)
    {
        var verdicts = endpoints.Select(each => (each, Verdict: OutboundUrl.Check(each.Url, rules))).ToList();
        var directory = new WebhookDirectory(verdicts.Where(pair => pair.Verdict.IsSuccess).Select(
            pair => new WebhookEndpoint(tenant, pair.each.Name, pair.Verdict.Value!, ParseEvents(pair.each.Types))));
        foreach (var (each, verdict) in verdicts)
        {
            if (!verdict.IsSuccess) directory._rejected[(tenant, each.Name)] = verdict.Error.Message;
        }
        return directory;
    }

    /// <summary>Resolves a job's webhook to an endpoint and a target URL.</summary>
    /// <param name="webhook">
    /// The name of one of the tenant's endpoints, or a URL equal to or under an endpoint's URL.
    /// </param>
    public WebhookResolution Find(string tenant, string webhook, OutboundRules rules)
    {
        if (_byName.TryGetValue((tenant, webhook), out var named)) return new(named, named.Url, "");
        if (_rejected.TryGetValue((tenant, webhook), out var why))
            return new(null, null, $"The URL of the webhook endpoint '{webhook}' is not allowed. {why}");
        if (IsValidName(webhook)) return new(null, null, $"There is no webhook endpoint named '{webhook}'.");
        var verdict = OutboundUrl.Check(webhook, rules);
        if (!verdict.IsSuccess) return new(null, null, "The webhook URL is not allowed. " + verdict.Error.Message);
        var url = verdict.Value;
        var above = _byTenant.GetValueOrDefault(tenant)?.Where(each => each.Covers(url))
            .MaxBy(each => each.Url.AbsolutePath.Length);
        return above is not null
            ? new(above, url, "")
            : new(null, null,
                "The webhook URL must match the URL of one of the tenant's endpoints or be a subpath of that URL.");
    }

    private static IEnumerable<string> Validate(WebhookEndpointSettings endpoint, OutboundRules rules)
    {
        if (endpoint.Tenant.Length == 0) yield return "Tenant is required.";
        if (!IsValidName(endpoint.Name))
            yield return $"Name must be 1 to {NameLengthMax} characters from a-z, 0-9 and '-'.";
        var verdict = OutboundUrl.Check(endpoint.Url, rules);
        if (!verdict.IsSuccess) yield return "Url is not allowed. " + verdict.Error.Message;
        else if (verdict.Value.Fragment.Length > 0) yield return "Url must not contain a fragment.";
        foreach (var type in endpoint.Types.Where(type => WebhookEvents.FromTypeName(type) is null))
        {
            var known = string.Join(", ", WebhookEvents.All.Select(each => each.ToTypeName()));
            yield return $"Types: '{type}' is not a valid event type. Valid types: {known}.";
        }
        var secrets = endpoint.Secrets.Count + endpoint.SecretFiles.Count;
        if (secrets is 0 or > WebhookSignature.SecretsMax)
            yield return $"Secrets and SecretFiles must have 1 to {WebhookSignature.SecretsMax} entries in total.";
        if (endpoint.Secrets.Any(secret => WebhookSecret.Parse(secret) is null))
            yield return $"Secrets: each secret must be {WebhookSecret.Allowed}.";
    }

    private static IReadOnlyList<WebhookEvent> ParseEvents(IReadOnlyList<string> types) =>
        types.Count == 0
            ? WebhookEvents.OfJobs
            : [.. types.Select(type => WebhookEvents.FromTypeName(type)).OfType<WebhookEvent>()];

    private static bool IsValidName(string name) =>
        name.Length is > 0 and <= NameLengthMax
        && name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-');
}

/// <summary>A webhook endpoint, without its secrets.</summary>
/// <param name="Events">The events that the endpoint subscribes to.</param>
public sealed record WebhookEndpoint(string Tenant, string Name, Uri Url, IReadOnlyList<WebhookEvent> Events)
{
    /// <summary>Returns whether the endpoint gets a message. An upload's event needs no subscription.</summary>
    public bool Accepts(WebhookDelivery delivery) =>
        delivery.IsOriginalEvent || Events.Any(each => each.ToTypeName() == delivery.Type);

    /// <summary>
    /// Determines whether a URL equals or is under the endpoint's URL. The scheme, host and port must match, and the
    /// path must start with all segments of the endpoint's path.
    /// </summary>
    public bool Covers(Uri url)
    {
        if (url.Scheme != Url.Scheme || url.GetAsciiHost() != Url.GetAsciiHost() || url.Port != Url.Port) return false;
        if (url.PathAndQuery == Url.PathAndQuery) return true;
        if (Url.Query.Length > 0 || HasEncodedDotOrSlash(url)) return false;
        var folder = Url.AbsolutePath.TrimEnd('/');
        return url.AbsolutePath == Url.AbsolutePath
            || url.AbsolutePath.StartsWith(folder + "/", StringComparison.Ordinal);
    }

    // Some servers decode these escapes before splitting the path, which would allow path traversal.
    private static bool HasEncodedDotOrSlash(Uri url) =>
        url.AbsolutePath.Contains("%2e", StringComparison.OrdinalIgnoreCase)
        || url.AbsolutePath.Contains("%2f", StringComparison.OrdinalIgnoreCase)
        || url.AbsolutePath.Contains("%5c", StringComparison.OrdinalIgnoreCase);
}

/// <summary>The result of resolving a job's webhook.</summary>
/// <param name="Endpoint">The matching endpoint, or null if the webhook is rejected.</param>
/// <param name="Url">The target URL, or null if the webhook is rejected.</param>
/// <param name="Refusal">The error message for the client. Empty on success.</param>
public readonly record struct WebhookResolution(WebhookEndpoint? Endpoint, Uri? Url, string Refusal);
