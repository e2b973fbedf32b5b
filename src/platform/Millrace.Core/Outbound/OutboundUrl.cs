using System.Buffers;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Millrace.Imaging.Dialects;
using Millrace.Primitives;

namespace Millrace.Core.Outbound;

/// <summary>
/// Parses and validates untrusted URLs. A URL whose host could be interpreted differently by two parsers is rejected
/// instead of repaired, so this class and the HTTP client agree on the host of every accepted URL.
/// </summary>
public static class OutboundUrl
{
    /// <summary>The default maximum URL length, in characters.</summary>
    public const int LengthMax = 2048;

    /// <summary>The maximum length of a source URL, in characters. Presigned URLs can be very long.</summary>
    public const int SourceLengthMax = 8192;

    private const string Https = "https://";
    private const string Http = "http://";
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");
    private const int NameLengthMax = 253;
    private const int LabelLengthMax = 63;

    /// <summary>
    /// Parses a URL and validates it against the rules. Never throws. The IP addresses of a host name are checked
    /// later, when the connection is opened.
    /// </summary>
    public static Result<Uri, UrlRejection> Check(string? text, OutboundRules rules)
    {
        if (text is null or "" || !HasOnlyAllowedCharacters(text)) return new UrlRejection(OutboundUrlError.NotAUrl);
        if (text.Length > rules.UrlLengthMax) return new UrlRejection(OutboundUrlError.TooLong);
        var isHttps = text.StartsWith(Https, StringComparison.OrdinalIgnoreCase);
        if (!isHttps && !(rules.AllowsHttp && text.StartsWith(Http, StringComparison.OrdinalIgnoreCase)))
            return new UrlRejection(OutboundUrlError.Scheme);
        var rest = text[(isHttps ? Https : Http).Length..];
        var end = rest.AsSpan().IndexOfAny("/?#");
        return CheckAuthority(text, end < 0 ? rest : rest[..end], isHttps, rules);
    }

    private static Result<Uri, UrlRejection> CheckAuthority(
        string text, string authority, bool isHttps, OutboundRules rules)
    {
        if (authority.Contains('@')) return new UrlRejection(OutboundUrlError.UserInfo);
        if (Split(authority, isHttps) is not { } parts) return new UrlRejection(OutboundUrlError.NotAUrl);
        if (CheckHost(parts.Host, rules) is { } refusal) return new UrlRejection(refusal);
        if (!rules.AllowsPort(isHttps, parts.Port)) return new UrlRejection(OutboundUrlError.Port);
        return ParseIfConsistent(text, parts) is { } url ? url : new UrlRejection(OutboundUrlError.NotAUrl);
    }

    private static OutboundUrlError? CheckHost(string host, OutboundRules rules)
    {
        if (host.StartsWith('['))
        {
            if (ParseIPv6(host) is not { } six) return OutboundUrlError.OddAddress;
            return CheckAddress(six, host[1..^1], rules);
        }
        if (!IsDnsName(host)) return OutboundUrlError.Host;
        // Some parsers treat any host that ends in a number as an IPv4 address.
        if (EndsInNumber(host))
        {
            if (ParseIPv4(host) is not { } four) return OutboundUrlError.OddAddress;
            return CheckAddress(four, host, rules);
        }
        return rules.AllowsHost(host) ? null : OutboundUrlError.HostNotListed;
    }

    private static OutboundUrlError? CheckAddress(IPAddress address, string host, OutboundRules rules)
    {
        if (!rules.Allows(address)) return OutboundUrlError.AddressForbidden;
        return rules.AllowsHost(host) ? null : OutboundUrlError.HostNotListed;
    }

    private static (string Host, int Port)? Split(string authority, bool isHttps)
    {
        var bracket = authority.LastIndexOf(']');
        var colon = authority.IndexOf(':', Math.Max(0, bracket));
        var host = (colon < 0 ? authority : authority[..colon]).ToLowerInvariant();
        if (host.Length == 0) return null;
        if (colon < 0) return (host, isHttps ? 443 : 80);
        var digits = authority.AsSpan(colon + 1);
        return digits.Length is > 0 and <= 5 && digits[0] != '0'
            && ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? (host, port)
            : null;
    }

    // System.Uri must parse the same host and port as this class.
    private static Uri? ParseIfConsistent(string text, (string Host, int Port) parts)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url)) return null;
        if (url.UserInfo.Length > 0 || url.Port != parts.Port) return null;
        var host = url.GetAsciiHost();
        var isSameHost = host == parts.Host || $"[{host}]" == parts.Host;
        return isSameHost ? url : null;
    }

    private static bool HasOnlyAllowedCharacters(string text)
    {
        foreach (var letter in text)
        {
            // Browsers treat a backslash as a slash. The other characters must be percent-encoded, or written as
            // Punycode in a host name.
            if (letter is <= ' ' or >= '\x7F' or '\\') return false;
        }
        return true;
    }

    private static bool IsDnsName(string host)
    {
        if (host.Length > NameLengthMax) return false;
        foreach (var range in host.AsSpan().Split('.'))
        {
            var label = host.AsSpan(range);
            if (label.Length is 0 or > LabelLengthMax || label[0] == '-' || label[^1] == '-') return false;
            foreach (var letter in label)
            {
                if (!char.IsAsciiLetterOrDigit(letter) && letter is not ('-' or '_')) return false;
            }
        }
        return true;
    }

    private static bool EndsInNumber(string host)
    {
        var last = host.AsSpan(host.LastIndexOf('.') + 1);
        if (last.StartsWith("0x", StringComparison.Ordinal)) return !last[2..].ContainsAnyExcept(HexDigits);
        return !last.ContainsAnyExceptInRange('0', '9');
    }

    private static IPAddress? ParseIPv4(string host) =>
        IPAddress.TryParse(host, out var address) && address.AddressFamily == AddressFamily.InterNetwork
        && address.ToString() == host
            ? address
            : null;

    private static IPAddress? ParseIPv6(string host) =>
        host.EndsWith(']') && !host.Contains('%') && IPAddress.TryParse(host[1..^1], out var address)
        && address.AddressFamily == AddressFamily.InterNetworkV6 && address.ToString() == host[1..^1]
            ? address
            : null;
}

/// <summary>The reason for rejecting a URL.</summary>
public sealed record UrlRejection(OutboundUrlError Kind)
{
    public string Message => Kind.GetMessage();
}
