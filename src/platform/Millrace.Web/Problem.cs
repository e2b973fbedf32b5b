using Millrace.Core.Identity;

namespace Millrace.Web;

/// <summary>An error to return to the client as RFC 9457 problem details.</summary>
/// <param name="Detail">An explanation of what is wrong and what to do, without internal details.</param>
public sealed record Problem(ProblemKind Kind, string Detail)
{
    /// <summary>The field or query parameter that caused the error, if any.</summary>
    public string? Parameter { get; init; }

    /// <summary>A description of the allowed values.</summary>
    public string? Allowed { get; init; }

    /// <summary>The regions that can handle the request, or null if the error does not concern regions.</summary>
    public IReadOnlyList<RegionInfo>? Regions { get; init; }

    /// <summary>The absolute URL to which the client is redirected, or null for no redirect.</summary>
    public string? Location { get; init; }

    /// <summary>The value of the WWW-Authenticate header, or null to omit the header.</summary>
    public string? Challenge { get; init; }

    /// <summary>The value of the Retry-After header, or null to omit the header.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>
    /// Whether to close the connection after the response, because the request body is unread or the server is shutting
    /// down.
    /// </summary>
    public bool ClosesConnection { get; init; }

    /// <summary>
    /// Whether the client has probably disconnected, so that the request counts as a disconnect. The response is still
    /// written, because the client may only have half-closed the connection.
    /// </summary>
    public bool IsClientDisconnected { get; init; }

    /// <summary>
    /// Creates an error whose detail is the optional <paramref name="found"/> text followed by
    /// <see cref="ProblemKind.Advice"/>, unless the text already contains the advice.
    /// </summary>
    public static Problem Create(ProblemKind kind, string found = "") =>
        new(kind, found.Length == 0 ? kind.Advice
            : found.Contains(kind.Advice, StringComparison.Ordinal) ? found
            : found + " " + kind.Advice);
}
