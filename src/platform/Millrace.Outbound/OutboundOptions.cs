using System.ComponentModel.DataAnnotations;
using System.Net;
using System.Net.Sockets;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>
/// Settings for connections to untrusted URLs, such as image sources and webhooks. Configuration section:
/// <c>Outbound</c>.
/// </summary>
public sealed record OutboundOptions : IValidatableObject
{
    public const string Section = "Outbound";

    /// <summary>
    /// Non-public networks to which outbound connections are allowed, for example <c>10.1.0.0/16</c>. Intended for
    /// tests and on-premises services. Any client that can supply a URL can reach every host in these networks, so a
    /// warning is logged at startup. Default: none.
    /// </summary>
    public IReadOnlyList<string> AllowedNetworks { get; init; } = [];

    /// <summary>
    /// Whether <c>http</c> URLs are allowed in addition to <c>https</c>. HTTP traffic is unencrypted, so a warning is
    /// logged at startup. Default: false.
    /// </summary>
    public bool AllowHttp { get; init; }

    /// <summary>
    /// Whether URLs can use any port. Default: false, which allows the default port of the scheme and the ports from
    /// 1024 up.
    /// </summary>
    public bool AllowAllPorts { get; init; }

    /// <summary>
    /// Whether invalid TLS certificates are accepted, for sources and for webhooks. Intended for development. A warning
    /// is logged at startup. Default: false.
    /// </summary>
    public bool AllowInvalidCertificates { get; init; }

    /// <summary>
    /// Proxy for all outbound requests, for example <c>http://proxy.internal:3128</c>. The URL must not contain
    /// credentials. The proxy resolves host names, so the proxy must block private addresses, as Smokescreen does. A
    /// warning is logged at startup. Default: none.
    /// </summary>
    public string? Proxy { get; init; }

    /// <summary>
    /// NAT64 prefixes of this network, in addition to the well-known <c>64:ff9b::/96</c>. An address with such a prefix
    /// is allowed only if the embedded IPv4 address is allowed. Default: none.
    /// </summary>
    public IReadOnlyList<string> Nat64Prefixes { get; init; } = [];

    /// <summary>
    /// Maximum time to establish a connection, including DNS resolution and the TLS handshake. Range: 100 ms to 1 min.
    /// Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Maximum number of IP addresses to try per host. If an attempt has not connected after 250 ms, the next address
    /// is tried in parallel, alternating between IPv4 and IPv6 (RFC 8305). Range: 1 to 16. Default: 4.
    /// </summary>
    [Range(1, 16)] public int AddressesMax { get; init; } = 4;

    /// <summary>
    /// Maximum number of concurrent connections per host and port. For sources, the limit applies to each tenant
    /// separately. Range: 1 to 1,000. Default: 32.
    /// </summary>
    [Range(1, 1_000)] public int ConnectionsPerHostMax { get; init; } = 32;

    /// <summary>
    /// Maximum time for which a connection is reused before the host name is resolved again. Range: 1 s to 1 h.
    /// Default: 2 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan ConnectionLifetime { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Maximum size of the response headers, in KiB. Range: 1 to 64. Default: 16.</summary>
    [Range(1, 64)] public int HeadKibMax { get; init; } = 16;

    /// <summary>Converts these settings to <see cref="OutboundRules"/>.</summary>
    /// <exception cref="FormatException">
    /// A network is invalid. Startup validation normally detects this first.
    /// </exception>
    public OutboundRules ToRules() => new()
    {
        AllowsHttp = AllowHttp,
        AllowsAllPorts = AllowAllPorts,
        Networks = [.. AllowedNetworks.Select(network => IPNetwork.Parse(network))],
        Nat64Prefixes =
            [OutboundRules.Nat64WellKnownPrefix, .. Nat64Prefixes.Select(prefix => IPNetwork.Parse(prefix))],
    };

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        foreach (var network in AllowedNetworks.Where(network => !IPNetwork.TryParse(network, out _)))
        {
            yield return new(
                $"AllowedNetworks: '{network}' is not a valid network. Use CIDR notation, such as 10.1.0.0/16.");
        }
        foreach (var prefix in Nat64Prefixes.Where(prefix => !IsNat64(prefix)))
        {
            yield return new($"Nat64Prefixes: '{prefix}' is not a valid NAT64 prefix. Use an IPv6 prefix of "
                + "length 32, 40, 48, 56, 64 or 96, such as 64:ff9b::/96.");
        }
        if (Proxy is not null && !IsProxy(Proxy))
            yield return new("Proxy: the URL must have the form http://host:port, without credentials.");
    }

    // RFC 6052, section 2.2, lists the prefix lengths.
    private static bool IsNat64(string prefix) =>
        IPNetwork.TryParse(prefix, out var network) && network.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6
        && network.PrefixLength is 32 or 40 or 48 or 56 or 64 or 96;

    private static bool IsProxy(string proxy) =>
        Uri.TryCreate(proxy, UriKind.Absolute, out var address) && address.Scheme == Uri.UriSchemeHttp
        && address is { UserInfo: "", PathAndQuery: "/" };
}
