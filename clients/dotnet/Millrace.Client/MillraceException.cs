using System.Net;

namespace Millrace.Client;

/// <summary>
/// The server returned an error or an unexpected response. Network failures throw <see cref="HttpRequestException"/>.
/// </summary>
public sealed class MillraceException(
    string message, HttpStatusCode statusCode, Problem? problem = null, TimeSpan? retryAfter = null)
    : Exception(message)
{
    /// <summary>The status of the response.</summary>
    public HttpStatusCode StatusCode { get; } = statusCode;

    /// <summary>The problem details, or null if the response had none, such as an error page from a proxy.</summary>
    public Problem? Problem { get; } = problem;

    /// <summary>The stable error code, such as <c>rate-limited</c>, or null if the response had none.</summary>
    public string? Code => Problem?.Code;

    /// <summary>The delay that the <c>Retry-After</c> header requested.</summary>
    public TimeSpan? RetryAfter { get; } = retryAfter;

    /// <summary>Whether the same request might succeed later.</summary>
    public bool IsTransient => WasDeferred
        || ((int)StatusCode is 408 or 500 or 502 or 503 or 504 && Code is not ("original-corrupt" or "store-damaged"));

    /// <summary>Whether the server asked for a retry without acting on the request.</summary>
    internal bool WasDeferred =>
        StatusCode == HttpStatusCode.TooManyRequests
        || (StatusCode == HttpStatusCode.Conflict && RetryAfter is not null);
}
