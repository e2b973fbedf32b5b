using Millrace.Core.Outbound;

namespace Millrace.Outbound;

/// <summary>Describes a request to an untrusted URL.</summary>
public sealed record OutboundCall
{
    /// <summary>The highest allowed value of <see cref="RedirectsMax"/>.</summary>
    public const int RedirectsLimit = 10;

    private readonly int _redirectsMax;

    /// <summary>The URL as supplied by the client. The URL is validated before a connection is opened.</summary>
    public required string Url { get; init; }

    /// <summary>
    /// Creates the request message for a validated URL. Called for the original URL and for each redirect. The
    /// path and query keep their original percent-encoding.
    /// </summary>
    public required Func<Uri, HttpRequestMessage> CreateRequest { get; init; }

    /// <summary>
    /// The group of calls, such as a tenant, to which <see cref="OutboundOptions.ConnectionsPerHostMax"/> applies.
    /// </summary>
    public string Partition { get; init; } = "";

    /// <summary>The maximum time until the response headers are received, including redirects.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>
    /// The maximum number of response body bytes that can be read. Default: 0, for callers that need only the headers.
    /// </summary>
    public long BodyBytesMax { get; init; }

    /// <summary>
    /// Tenant-specific rules, or null to use <see cref="GuardedClient.Rules"/>. These rules affect only URL validation,
    /// not the IP address check when connecting.
    /// </summary>
    public OutboundRules? Rules { get; init; }

    /// <summary>
    /// An additional filter for the original URL and each redirect target, applied after the rules. Null allows all
    /// URLs.
    /// </summary>
    public Func<Uri, bool>? Allows { get; init; }

    /// <summary>Selects the URLs and redirect targets that can have private addresses. Null selects none.</summary>
    public Func<Uri, bool>? AllowsPrivate { get; init; }

    /// <summary>
    /// The maximum number of redirects to follow, from 0 to <see cref="RedirectsLimit"/>. If 0 (the default), a
    /// redirect is returned as the response.
    /// </summary>
    public int RedirectsMax
    {
        get => _redirectsMax;
        init
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, RedirectsLimit);
            _redirectsMax = value;
        }
    }
}
