namespace Millrace.Harness.Load;

/// <summary>The result of a request, as seen by the client.</summary>
/// <param name="Status">The HTTP status, or 0 if there was no response.</param>
/// <param name="Code">The problem code, or the reason why there was no response.</param>
/// <param name="Job">The job ID that the edge returned.</param>
internal sealed record Reply(int Status, string Code, string Job, byte[] Body)
{
    /// <summary>The connection failed, so nothing was sent.</summary>
    public const string NotSent = "not-sent";

    /// <summary>No response arrived in time.</summary>
    public const string TimedOut = "timeout";

    private static readonly HashSet<string> FailoverCodes =
    [
        NotSent, "stopping", "queue-unavailable", "store-unavailable", "identity-unavailable", "no-kernel",
        "usage-unrecorded",
    ];

    /// <summary>
    /// Whether to retry on another edge, as a load balancer would. True if the request was not sent or the edge cannot
    /// serve, but not if the edge is overloaded.
    /// </summary>
    public bool ShouldFailOver => FailoverCodes.Contains(Code);

    /// <summary>Whether the edge is unreachable or stopping.</summary>
    public bool IsEdgeDown => Code is NotSent or "stopping";

    /// <summary>For a failure, the server and the problem's detail or the exception. Otherwise, empty.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The Cache-Status header, or an empty string.</summary>
    public string CacheStatus { get; init; } = "";

    /// <summary>The Millrace-Region header, or an empty string.</summary>
    public string Region { get; init; } = "";

    /// <summary>The Location header.</summary>
    public Uri? Location { get; init; }

    /// <summary>Whether an image URL was served without a conversion of its own.</summary>
    public bool IsCacheHit =>
        Status == 200 && CacheStatus.Split("; ").Any(part => part is "hit" or "collapsed" or "fwd-status=304");

    /// <exception cref="HttpRequestException">The status is not 2xx.</exception>
    public Reply EnsureSuccess() =>
        Status is >= 200 and < 300 ? this : throw new HttpRequestException($"The request failed: {this}");

    /// <inheritdoc/>
    public override string ToString() => FormattableString.Invariant($"{Status} {Code}{Location}").Trim();
}
