using System.Text.RegularExpressions;
using Millrace.Imaging.Dialects;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// The hosts that the operator has named, which may therefore have private addresses. Only the imgproxy command
/// registers this service. Without it, only <c>Outbound:AllowedNetworks</c> opens a private address.
/// </summary>
/// <param name="urls">URLs, prefixes and replacements from the settings. A bare wildcard names no host.</param>
public sealed partial class PrivateHosts(IEnumerable<string> urls)
{
    internal const string Remedies = "For a private address, sign the URL, name the host in IMGPROXY_ALLOWED_SOURCES "
        + "or IMGPROXY_BASE_URL, or set IMGPROXY_ALLOW_PRIVATE_SOURCE_ADDRESSES=true. A loopback address needs "
        + "IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true.";

    private readonly SourcePattern[] _hosts =
    [
        .. urls.Select(url => WebHost().Match(Placeholder().Replace(url, "*")).Groups["host"].Value)
            .Where(host => host.Any(char.IsLetterOrDigit))
            .Select(host => new SourcePattern(host.ToLowerInvariant() + "/")),
    ];

    public bool Contains(Uri url) => Array.Exists(_hosts, host => host.Matches(url.GetAsciiHost() + "/"));

    [GeneratedRegex(@"^(https?\*?|\*)://(\[(?<host>[^\]]+)\]|(?<host>[^/:?#]+))", RegexOptions.IgnoreCase)]
    private static partial Regex WebHost();

    [GeneratedRegex(@"\$\{[0-9]+\}")]
    private static partial Regex Placeholder();
}
