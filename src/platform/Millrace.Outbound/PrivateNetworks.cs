using System.Net;
using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>The networks of private addresses. Loopback and link-local addresses are not among them.</summary>
public static class PrivateNetworks
{
    public static IReadOnlyList<string> All { get; } =
        ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"];

    private static readonly IPNetwork[] Parsed = [.. All.Select(network => IPNetwork.Parse(network))];

    internal static OutboundRules AddTo(OutboundRules rules) =>
        rules with { Networks = [.. rules.Networks, .. Parsed] };
}
