using System.Security.Cryptography;

namespace Millrace.Client;

/// <summary>Decides whether and when to retry a failed request.</summary>
internal sealed record RetryPolicy(int MaxRetries, TimeSpan Timeout)
{
    private const double InitialDelaySeconds = 0.5;
    private const double MaxDelaySeconds = 30;
    private const int JitterPercentMax = 25;

    /// <summary>Whether sending the request twice has the same effect and response as sending it once.</summary>
    /// <remarks>A conditional write is excluded, because its retry would fail the precondition.</remarks>
    public static bool IsRepeatable(HttpRequestMessage request) => request.Method.Method switch
    {
        "GET" or "HEAD" => true,
        "PUT" or "DELETE" => !request.Headers.Contains("If-Match") && !request.Headers.Contains("If-None-Match"),
        _ => request.Headers.Contains("Idempotency-Key"),
    };

    /// <summary>Returns the delay before the next attempt, or null if the request must not be retried.</summary>
    /// <param name="retries">The number of retries so far.</param>
    /// <param name="elapsed">The time since the first attempt.</param>
    public TimeSpan? GetDelay(Exception failure, bool isRepeatable, int retries, TimeSpan elapsed)
    {
        if (retries >= MaxRetries || !(HadNoEffect(failure) || (isRepeatable && IsTransient(failure)))) return null;
        var backoff = TimeSpan.FromSeconds(Math.Min(InitialDelaySeconds * Math.Pow(2, retries), MaxDelaySeconds));
        var delay = failure is MillraceException { RetryAfter: { } requested } && requested > backoff
            ? requested
            : backoff;
        if (elapsed + delay > Timeout) return null;
        return delay * (1 + (RandomNumberGenerator.GetInt32(JitterPercentMax) / 100.0));
    }

    private static bool HadNoEffect(Exception failure) => failure is MillraceException { WasDeferred: true }
        or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError }
        or HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError };

    private static bool IsTransient(Exception failure) => failure is MillraceException { IsTransient: true }
        or HttpRequestException or TaskCanceledException { InnerException: TimeoutException };
}
