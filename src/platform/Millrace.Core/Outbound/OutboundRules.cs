using System.Net;
using System.Net.Sockets;

namespace Millrace.Core.Outbound;

/// <summary>
/// Defines the destinations that untrusted URLs may connect to. The rules apply to all tenants; a tenant's own rules
/// can only restrict them further.
/// </summary>
public sealed record OutboundRules
{
    /// <summary>The lowest unprivileged port. By default, unprivileged ports are allowed with any scheme.</summary>
    public const int UnprivilegedPortMin = 1024;

    /// <summary>The well-known NAT64 prefix (RFC 6052).</summary>
    public static readonly IPNetwork Nat64WellKnownPrefix = IPNetwork.Parse("64:ff9b::/96");

    // RFC 6052 reserves the byte at index 8, so that byte is not part of the embedded IPv4 address.
    private const int Nat64ReservedByte = 8;

    /// <summary>Whether <c>http</c> is allowed in addition to <c>https</c>. Default: false.</summary>
    public bool AllowsHttp { get; init; }

    /// <summary>Whether every port is allowed if <see cref="Ports"/> is empty. Default: false.</summary>
    public bool AllowsAllPorts { get; init; }

    /// <summary>The maximum URL length, in characters. Default: <see cref="OutboundUrl.LengthMax"/>.</summary>
    public int UrlLengthMax { get; init; } = OutboundUrl.LengthMax;

    /// <summary>Non-public networks that are allowed, such as on-premises or test networks. Default: none.</summary>
    public IReadOnlyList<IPNetwork> Networks { get; init; } = [];

    /// <summary>
    /// NAT64 prefixes that DNS64 returns in IPv6-only networks. An address with such a prefix is allowed only if the
    /// embedded IPv4 address is allowed. Default: <see cref="Nat64WellKnownPrefix"/>.
    /// </summary>
    public IReadOnlyList<IPNetwork> Nat64Prefixes { get; init; } = [Nat64WellKnownPrefix];

    /// <summary>
    /// The allowed hosts, in lowercase. Each entry also allows its subdomains. An empty list allows all hosts.
    /// </summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>
    /// The allowed ports. An empty list allows 443 for https, 80 for http, and <see cref="UnprivilegedPortMin"/> or
    /// higher.
    /// </summary>
    public IReadOnlyList<int> Ports { get; init; } = [];

    /// <summary>Returns whether connections to an IP address are allowed.</summary>
    public bool Allows(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) return false;
        foreach (var network in Networks)
        {
            if (network.BaseAddress.AddressFamily == address.AddressFamily && network.Contains(address)) return true;
        }
        return GetEmbeddedIPv4(address) is { } within
            ? Allows(within)
            : AddressKinds.Classify(address) == AddressKind.Public;
    }

    private IPAddress? GetEmbeddedIPv4(IPAddress address)
    {
        if (address.AddressFamily != AddressFamily.InterNetworkV6) return null;
        foreach (var prefix in Nat64Prefixes)
        {
            if (!prefix.Contains(address)) continue;
            var bytes = address.GetAddressBytes();
            var at = prefix.PrefixLength / 8;
            return new IPAddress([.. Enumerable.Range(at, 5).Where(each => each != Nat64ReservedByte).Take(4)
                .Select(each => bytes[each])]);
        }
        return null;
    }

    /// <summary>Returns whether a host is allowed.</summary>
    /// <param name="host">The host in lowercase, without IPv6 brackets.</param>
    public bool AllowsHost(string host)
    {
        if (Hosts.Count == 0) return true;
        foreach (var allowed in Hosts)
        {
            var isBelow = host.Length > allowed.Length && host[^(allowed.Length + 1)] == '.';
            if (host == allowed || (isBelow && host.EndsWith(allowed, StringComparison.Ordinal))) return true;
        }
        return false;
    }

    /// <summary>Returns whether a port is allowed for the given scheme.</summary>
    public bool AllowsPort(bool isHttps, int port) => Ports.Count > 0
        ? Ports.Contains(port)
        : AllowsAllPorts || port == (isHttps ? 443 : 80) || port >= UnprivilegedPortMin;
}
