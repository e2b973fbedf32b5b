using System.Net;
using System.Net.NetworkInformation;
using Millrace.Imaging.Dialects;

namespace Millrace.Connections;

/// <summary>The proxy that <c>HTTP_PROXY</c> and similar variables name, except for requests to this machine.</summary>
internal sealed class EnvironmentProxy(IWebProxy configured) : IWebProxy
{
    private static readonly Lazy<IPAddress[]> OwnAddresses =
        new(() => [IPAddress.Any, IPAddress.IPv6Any, .. ListOwn()]);

    public ICredentials? Credentials
    {
        get => configured.Credentials;
        set => configured.Credentials = value;
    }

    /// <summary>Makes this the default of the process, which also covers the clients that libraries create.</summary>
    public static void Install() => HttpClient.DefaultProxy = new EnvironmentProxy(HttpClient.DefaultProxy);

    public Uri? GetProxy(Uri destination) => IsBypassed(destination) ? null : configured.GetProxy(destination);

    public bool IsBypassed(Uri host) => configured.IsBypassed(host) || host.IsLoopback
        || ("." + host.GetAsciiHost().TrimEnd('.')).EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.GetAsciiHost(), out var address) && OwnAddresses.Value.Contains(address));

    private static IEnumerable<IPAddress> ListOwn()
    {
        try
        {
            return IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Select(own => own.Address);
        }
        catch (NetworkInformationException)
        {
            // A service manager can forbid the netlink socket. Loopback addresses are recognized without it.
            return [];
        }
    }
}
