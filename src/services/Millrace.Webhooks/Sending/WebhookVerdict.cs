using Millrace.Core.Webhooks;

namespace Millrace.Webhooks.Sending;

/// <summary>The classification of a receiver's response.</summary>
/// <param name="Wait">The retry delay that the receiver requested, or null if it requested none.</param>
internal readonly record struct WebhookVerdict(WebhookResult Result, TimeSpan? Wait)
{
    /// <summary>
    /// Maximum retry delay that a receiver can request. Without a limit, a receiver could keep messages pending
    /// indefinitely.
    /// </summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromHours(1);

    /// <summary>The result of an attempt that received no response.</summary>
    public static WebhookVerdict NoResponse { get; } = new(WebhookResult.Failed, null);

    /// <summary>
    /// Classifies a response: 2xx means delivered, 410 means gone, and any other status means failed. Redirects count
    /// as failures because the redirect target is not a registered endpoint.
    /// </summary>
    /// <param name="retryAfter">The Retry-After header value. Honored only with status 429 or 503.</param>
    public static WebhookVerdict FromResponse(int status, TimeSpan? retryAfter)
    {
        if (status is >= 200 and < 300) return new(WebhookResult.Delivered, null);
        if (status == 410) return new(WebhookResult.Gone, null);
        if (status is not (429 or 503) || retryAfter is not { } wait || wait <= TimeSpan.Zero) return NoResponse;
        return new(WebhookResult.Failed, wait < WaitMax ? wait : WaitMax);
    }
}

/// <summary>
/// The retry schedule of the Standard Webhooks specification. Retries continue for more than three days, so a receiver
/// that fails on Friday evening can be repaired on Monday without losing messages.
/// </summary>
internal static class WebhookRetries
{
    private static readonly TimeSpan[] Delays =
    [
        TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(30), TimeSpan.FromHours(2),
        TimeSpan.FromHours(5), TimeSpan.FromHours(10), TimeSpan.FromHours(14), TimeSpan.FromHours(20),
        TimeSpan.FromHours(24),
    ];

    /// <summary>Maximum number of delivery attempts per message, including the first.</summary>
    public static int AttemptsMax => Delays.Length + 1;

    /// <summary>Maximum random jitter added to a retry delay, as a fraction of the delay.</summary>
    public const double JitterMax = 0.2;

    /// <summary>Returns the delay before the next retry, or null if no retries remain.</summary>
    /// <param name="tries">Number of attempts so far. At least 1.</param>
    /// <param name="verdict">
    /// The result of the last attempt. If the receiver requested a delay, at least that delay is used.
    /// </param>
    /// <param name="chance">A random number from 0 to 1.</param>
    public static TimeSpan? GetDelay(int tries, WebhookVerdict verdict, double chance)
    {
        if (tries > Delays.Length) return null;
        var wait = Delays[Math.Max(1, tries) - 1] * (1 + (JitterMax * chance));
        return verdict.Wait is { } requested && requested > wait ? requested : wait;
    }
}
