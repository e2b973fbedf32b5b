namespace Millrace.Webhooks.Endpoints;

/// <summary>
/// Immutable circuit breaker state of a webhook endpoint. Each sender keeps its own state in memory, so that an
/// unreachable receiver does not occupy slots that other receivers need.
/// </summary>
/// <param name="Failures">Number of consecutive failures.</param>
/// <param name="OpenUntil">Time until which no messages are sent, or null if the circuit is closed.</param>
/// <param name="IsProbing">Whether the single probe request that can close the circuit is in flight.</param>
internal readonly record struct EndpointCircuit(int Failures, DateTimeOffset? OpenUntil, bool IsProbing)
{
    /// <summary>Number of consecutive failures that opens the circuit.</summary>
    public const int FailuresMax = 5;

    /// <summary>Initial time for which the circuit stays open. The time doubles after each failed probe.</summary>
    public static readonly TimeSpan OpenFirst = TimeSpan.FromSeconds(30);

    /// <summary>Maximum time for which the circuit stays open.</summary>
    public static readonly TimeSpan OpenMax = TimeSpan.FromMinutes(10);

    private const int DoublingsMax = 5;

    /// <summary>
    /// Determines whether a message can be sent now. If so, the caller must later call <see cref="WithResult"/> or
    /// <see cref="WithAbortedAttempt"/>.
    /// </summary>
    public (bool May, EndpointCircuit Next) Enter(DateTimeOffset now)
    {
        if (OpenUntil is not { } until) return (true, this);
        return now < until || IsProbing ? (false, this) : (true, this with { IsProbing = true });
    }

    /// <summary>Returns how long to defer a message that the circuit blocks. The minimum is one second.</summary>
    public TimeSpan GetRetryDelay(DateTimeOffset now)
    {
        var left = (OpenUntil ?? now) - now;
        return left > TimeSpan.FromSeconds(1) ? left : TimeSpan.FromSeconds(1);
    }

    /// <summary>Returns the state after a completed delivery attempt.</summary>
    public EndpointCircuit WithResult(bool isDelivered, DateTimeOffset now)
    {
        if (isDelivered) return default;
        // Ignore attempts that started before the circuit opened.
        if (OpenUntil is not null && !IsProbing) return this;
        var failures = Math.Min(Failures + 1, FailuresMax + DoublingsMax);
        if (failures < FailuresMax) return new(failures, null, false);
        var open = OpenFirst * (1 << (failures - FailuresMax));
        return new(failures, now + (open < OpenMax ? open : OpenMax), false);
    }

    /// <summary>Returns the circuit state after the sender aborted a delivery attempt without a result.</summary>
    public EndpointCircuit WithAbortedAttempt() => this with { IsProbing = false };
}
