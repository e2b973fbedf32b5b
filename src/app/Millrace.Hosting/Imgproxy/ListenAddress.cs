using System.Net;
using System.Net.Sockets;

namespace Millrace.Hosting.Imgproxy;

/// <summary>Converts imgproxy's listen addresses to the URLs that Kestrel accepts.</summary>
internal static class ListenAddress
{
    /// <summary>The start of a listen URL that continues with the path of a Unix socket.</summary>
    public const string UnixPrefix = "http://unix:";

    /// <summary>Converts <c>HOST:PORT</c>, <c>:PORT</c> or the path of a Unix socket.</summary>
    /// <param name="network">The value of <c>IMGPROXY_NETWORK</c>, or null for TCP.</param>
    public static string ToUrl(string bind, string? network)
    {
        if (network is "unix" or "unixpacket") return UnixPrefix + Path.GetFullPath(bind);
        var any = network != "tcp4" && Socket.OSSupportsIPv6 ? "[::]" : "0.0.0.0";
        return "http://" + (bind.StartsWith(':') ? any + bind : bind);
    }

    /// <summary>Replaces a host name with its address, because Kestrel listens on all interfaces for a name.</summary>
    /// <exception cref="UsageException">The URL is invalid, or the name is unknown.</exception>
    public static async Task<string> ResolveAsync(string url, CancellationToken cancellationToken)
    {
        if (url.StartsWith(UnixPrefix, StringComparison.Ordinal)) return url;
        if (!Uri.TryCreate(url, UriKind.Absolute, out var parsed) || !url.Split(':')[^1].All(char.IsAsciiDigit))
            throw new UsageException($"IMGPROXY_BIND or PORT: '{url}' is not valid. Use HOST:PORT or :PORT.");
        if (parsed.HostNameType != UriHostNameType.Dns) return url;
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(parsed.Host, cancellationToken);
            return $"http://{new IPEndPoint(addresses.MinBy(address => address.AddressFamily)!, parsed.Port)}";
        }
        catch (SocketException exception)
        {
            throw new UsageException($"IMGPROXY_BIND: The host '{parsed.Host}' is unknown.", exception);
        }
    }
}
