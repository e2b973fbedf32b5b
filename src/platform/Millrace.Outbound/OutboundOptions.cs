using System.ComponentModel.DataAnnotations;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>How strangers' addresses are dialled. Configuration section <c>Outbound</c>.</summary>
public sealed record OutboundOptions
{
    /// <summary>
    /// Networks that may be dialled although they are not public, for example <c>10.1.0.0/16</c>. For tests and for
    /// services of one's own premises: whoever may name a URL reaches all that is in them. Default none. Logged at each
    /// start.
    /// </summary>
    public IReadOnlyList<string> AllowedNetworks { get; init; } = [];

    /// <summary>
    /// Whether <c>http</c> is dialled beside <c>https</c>: anybody on the way can read it. Default false. Logged at
    /// each start.
    /// </summary>
    public bool AllowHttp { get; init; }

    /// <summary>
    /// A proxy that is the only way out, for example <c>http://proxy.internal:3128</c>. It gets the names of hosts and
    /// looks them up itself, so it must also refuse private addresses, as Smokescreen does. No user or password. Logged
    /// at each start. Default: none.
    /// </summary>
    public string? Proxy { get; init; }

    /// <summary>
    /// Prefixes by which this network's NAT64 reaches IPv4 addresses, beside the usual <c>64:ff9b::/96</c>: the address
    /// within must be allowed. Default none.
    /// </summary>
    public IReadOnlyList<string> Nat64Prefixes { get; init; } = [];

    /// <summary>How long a connection may take in all, name, addresses and TLS. 100 ms to 1 min; default 5 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Addresses of one name that are tried. 1 to 16; default 4. After 250 ms of silence the next is tried in parallel,
    /// the other family first (RFC 8305).
    /// </summary>
    [Range(1, 16)] public int AddressesMax { get; init; } = 4;

    /// <summary>Connections to one host and port at once. 1 to 1,000; default 32.</summary>
    [Range(1, 1_000)] public int ConnectionsPerHostMax { get; init; } = 32;

    /// <summary>
    /// How long a connection is used again before its name is asked for again. 1 s to 1 h; default 2 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan ConnectionLifetime { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Longest head of an answer, in KiB. 1 to 64; default 16.</summary>
    [Range(1, 64)] public int HeadKibMax { get; init; } = 16;

    /// <summary>These as rules.</summary>
    /// <exception cref="FormatException">A network is none; the validator has told so before.</exception>
    public OutboundRules Rules() => new()
    {
        AllowsHttp = AllowHttp,
        Networks = [.. AllowedNetworks.Select(network => IPNetwork.Parse(network))],
        Nat64Prefixes = [OutboundRules.Nat64Usual, .. Nat64Prefixes.Select(prefix => IPNetwork.Parse(prefix))],
    };
}

/// <summary>Checks <see cref="OutboundOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class OutboundRangesValidator : IValidateOptions<OutboundOptions>;

/// <summary>Checks that each network is one, and the proxy an address.</summary>
internal sealed class OutboundNetworksValidator : IValidateOptions<OutboundOptions>
{
    // RFC 6052, section 2.2.
    private static readonly int[] Nat64Lengths = [32, 40, 48, 56, 64, 96];

    public ValidateOptionsResult Validate(string? name, OutboundOptions options)
    {
        IReadOnlyList<string> wrong =
        [
            .. options.AllowedNetworks.Where(network => !IPNetwork.TryParse(network, out _))
                .Select(network => $"AllowedNetworks: '{network}' is no network like 10.1.0.0/16."),
            .. options.Nat64Prefixes.Where(prefix => !IsNat64(prefix))
                .Select(prefix => $"Nat64Prefixes: '{prefix}' is no prefix like 64:ff9b::/96."),
            .. options.Proxy is { } proxy && !IsProxy(proxy)
                ? new[] { "Proxy: it must be http://host:port, without a user." }
                : [],
        ];
        return wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(wrong);
    }

    private static bool IsNat64(string prefix) =>
        IPNetwork.TryParse(prefix, out var network) && network.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6
        && Nat64Lengths.Contains(network.PrefixLength);

    private static bool IsProxy(string proxy) =>
        Uri.TryCreate(proxy, UriKind.Absolute, out var address) && address.Scheme == Uri.UriSchemeHttp
        && address is { UserInfo: "", PathAndQuery: "/" };
}
