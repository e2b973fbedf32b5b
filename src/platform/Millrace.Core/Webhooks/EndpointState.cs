namespace Millrace.Core.Webhooks;

/// <summary>The result of a delivery attempt.</summary>
public enum WebhookResult
{
    /// <summary>The receiver accepted the message.</summary>
    Delivered,

    /// <summary>The receiver returned 410 Gone and accepts no further messages.</summary>
    Gone,

    /// <summary>The attempt failed and can be retried.</summary>
    Failed,
}

/// <summary>
/// Immutable, persisted health state of a webhook endpoint. The state is stored in full and is not derived from the
/// delivery log.
/// </summary>
/// <param name="Url">The URL that the state applies to. Changing the endpoint's URL resets the state.</param>
/// <param name="FailingSince">Time of the first failure after the last success, or null if there is none.</param>
/// <param name="OffSince">Time at which the endpoint was disabled, or null if it is enabled.</param>
/// <param name="OffReason">Reason for disabling the endpoint, shown to the tenant. Empty if it is enabled.</param>
public sealed record EndpointState(
    string Url, DateTimeOffset? FailingSince, DateTimeOffset? OffSince, string OffReason)
{
    /// <summary>Whether the endpoint is enabled.</summary>
    public bool IsOn => OffSince is null;

    /// <summary>Creates the initial state of an endpoint.</summary>
    public static EndpointState Create(string url) => new(url, null, null, "");

    /// <summary>Returns the state after a delivery attempt, or the same instance if nothing changed.</summary>
    /// <param name="offAfter">How long the endpoint can fail continuously before it is disabled.</param>
    public EndpointState WithResult(WebhookResult result, DateTimeOffset now, TimeSpan offAfter)
    {
        if (result == WebhookResult.Delivered) return FailingSince is null && IsOn ? this : Create(Url);
        if (!IsOn) return this;
        if (result == WebhookResult.Gone) return Disable(now, "The endpoint returned 410 Gone.");
        if (FailingSince is not { } since) return this with { FailingSince = now };
        return now - since < offAfter
            ? this
            : Disable(now, FormattableString.Invariant(
                $"All deliveries have failed since {since.UtcDateTime:yyyy-MM-dd HH:mm} UTC."));
    }

    private EndpointState Disable(DateTimeOffset now, string reason) =>
        this with { FailingSince = FailingSince ?? now, OffSince = now, OffReason = reason };
}
