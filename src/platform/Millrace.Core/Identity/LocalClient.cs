using System.Net;

namespace Millrace.Core.Identity;

/// <summary>Recognizes requests from this machine, which a server without API keys trusts more than others.</summary>
public static class LocalClient
{
    /// <summary>Returns whether a request came from this machine and is addressed to it.</summary>
    /// <param name="host">The requested host name. Checking it prevents DNS rebinding.</param>
    /// <param name="peer">The client's address.</param>
    /// <param name="hasHeader">Looks for a request header. A remaining proxy header means an unknown client.</param>
    public static bool Matches(string host, IPAddress? peer, Func<string, bool> hasHeader) =>
        IsLocalName(host) && peer is not null && IPAddress.IsLoopback(peer)
        && !hasHeader("X-Forwarded-For") && !hasHeader("Forwarded");

    /// <summary>Returns whether a host name means this machine regardless of DNS.</summary>
    public static bool IsLocalName(string host) => host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out var named) && IPAddress.IsLoopback(named));
}
