using System.Net;
using System.Net.Sockets;

namespace Millrace.Core.Outbound;

/// <summary>The purpose of an IP address. Untrusted URLs may connect only to <see cref="Public"/> addresses.</summary>
public enum AddressKind
{
    /// <summary>A publicly routable internet address.</summary>
    Public,

    /// <summary>The unspecified address or the current network: 0.0.0.0/8 and ::.</summary>
    Unspecified,

    /// <summary>A loopback address: 127.0.0.0/8 and ::1.</summary>
    Loopback,

    /// <summary>A private network address: RFC 1918, unique local or site-local.</summary>
    Private,

    /// <summary>A link-local address. Cloud providers serve instance credentials in this range.</summary>
    LinkLocal,

    /// <summary>The shared address space for carrier-grade NAT: 100.64.0.0/10.</summary>
    Shared,

    /// <summary>A multicast address.</summary>
    Multicast,

    /// <summary>The limited broadcast address, 255.255.255.255.</summary>
    Broadcast,

    /// <summary>An address reserved for documentation or benchmarking.</summary>
    Documentation,

    /// <summary>
    /// An IPv4 address embedded in an IPv6 address: mapped, compatible, 6to4, NAT64, Teredo or ISATAP.
    /// </summary>
    Translated,

    /// <summary>
    /// An address reserved for protocols, for future use, or for a cloud provider's internal services.
    /// </summary>
    Reserved,
}

/// <summary>
/// Classifies IP addresses according to the IANA special-purpose address registries (RFC 6890 and its successors). In
/// IPv6, only addresses in 2000::/3 can be public.
/// </summary>
public static class AddressKinds
{
    private static readonly (IPNetwork Network, AddressKind Kind)[] IPv4Blocks =
    [
        Block("255.255.255.255/32", AddressKind.Broadcast),
        Block("0.0.0.0/8", AddressKind.Unspecified),
        Block("10.0.0.0/8", AddressKind.Private),
        Block("100.64.0.0/10", AddressKind.Shared),
        Block("127.0.0.0/8", AddressKind.Loopback),
        // Azure uses this address for internal platform services, although the address is in a public range.
        Block("168.63.129.16/32", AddressKind.Reserved),
        Block("169.254.0.0/16", AddressKind.LinkLocal),
        Block("172.16.0.0/12", AddressKind.Private),
        Block("192.0.0.0/24", AddressKind.Reserved),
        Block("192.0.2.0/24", AddressKind.Documentation),
        Block("192.31.196.0/24", AddressKind.Reserved),
        Block("192.52.193.0/24", AddressKind.Reserved),
        Block("192.88.99.0/24", AddressKind.Reserved),
        Block("192.168.0.0/16", AddressKind.Private),
        Block("192.175.48.0/24", AddressKind.Reserved),
        Block("198.18.0.0/15", AddressKind.Documentation),
        Block("198.51.100.0/24", AddressKind.Documentation),
        Block("203.0.113.0/24", AddressKind.Documentation),
        Block("224.0.0.0/4", AddressKind.Multicast),
        Block("240.0.0.0/4", AddressKind.Reserved),
    ];

    private static readonly (IPNetwork Network, AddressKind Kind)[] IPv6Blocks =
    [
        Block("::/128", AddressKind.Unspecified),
        Block("::1/128", AddressKind.Loopback),
        Block("::/96", AddressKind.Translated),
        Block("::ffff:0:0:0/96", AddressKind.Translated),
        Block("64:ff9b::/96", AddressKind.Translated),
        Block("64:ff9b:1::/48", AddressKind.Translated),
        Block("2001::/32", AddressKind.Translated),
        Block("2001::/23", AddressKind.Reserved),
        Block("2001:db8::/32", AddressKind.Documentation),
        Block("2002::/16", AddressKind.Translated),
        Block("2620:4f:8000::/48", AddressKind.Reserved),
        Block("3fff::/20", AddressKind.Documentation),
        Block("fc00::/7", AddressKind.Private),
        Block("fe80::/10", AddressKind.LinkLocal),
        Block("fec0::/10", AddressKind.Private),
        Block("ff00::/8", AddressKind.Multicast),
    ];

    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");

    /// <summary>Classifies an address. An unassigned address is <see cref="AddressKind.Reserved"/>.</summary>
    public static AddressKind Classify(IPAddress address) => address.AddressFamily switch
    {
        AddressFamily.InterNetwork => FindKind(IPv4Blocks, address) ?? AddressKind.Public,
        AddressFamily.InterNetworkV6 => ClassifyIPv6(address),
        _ => AddressKind.Reserved,
    };

    private static AddressKind ClassifyIPv6(IPAddress address)
    {
        // Check this before the address blocks, because IPNetwork.Contains treats a mapped address as IPv4.
        if (address.IsIPv4MappedToIPv6) return AddressKind.Translated;
        // Public addresses have no scope ID. A scoped address refers to a different host on each link.
        if (address.ScopeId != 0) return AddressKind.LinkLocal;
        if (FindKind(IPv6Blocks, address) is { } kind) return kind;
        if (IsIsatap(address)) return AddressKind.Translated;
        return GlobalUnicast.Contains(address) ? AddressKind.Public : AddressKind.Reserved;
    }

    private static AddressKind? FindKind((IPNetwork Network, AddressKind Kind)[] blocks, IPAddress address)
    {
        foreach (var (network, kind) in blocks)
        {
            if (network.Contains(address)) return kind;
        }
        return null;
    }

    // An ISATAP address consists of any prefix, 0000:5efe or 0200:5efe, and the IPv4 address (RFC 5214).
    private static bool IsIsatap(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out _);
        return (bytes[8] & 0xFD) == 0 && bytes[9] == 0 && bytes[10] == 0x5E && bytes[11] == 0xFE;
    }

    private static (IPNetwork Network, AddressKind Kind) Block(string network, AddressKind kind) =>
        (IPNetwork.Parse(network), kind);
}
