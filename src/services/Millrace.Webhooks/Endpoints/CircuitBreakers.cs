using Millrace.Core.Webhooks;

namespace Millrace.Webhooks.Endpoints;

/// <summary>
/// The sender's circuit breakers. An entry exists only for an endpoint that failed recently, so the number of entries
/// is bounded by the number of endpoints. Thread-safe.
/// </summary>
internal sealed class CircuitBreakers(TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Tenant, string Name), EndpointCircuit> _circuits = [];

    /// <summary>
    /// Determines whether a message can be sent now. If so, the caller must later call <see cref="RecordResult"/> or
    /// <see cref="RecordAborted"/>.
    /// </summary>
    /// <param name="wait">How long to defer the message if the circuit is open.</param>
    public bool TryEnter(WebhookEndpoint endpoint, out TimeSpan wait)
    {
        var now = time.GetUtcNow();
        lock (_lock)
        {
            var (may, next) = Get(endpoint).Enter(now);
            wait = may ? TimeSpan.Zero : next.GetRetryDelay(now);
            Set(endpoint, next);
            return may;
        }
    }

    /// <summary>Records the result of a completed delivery attempt.</summary>
    public void RecordResult(WebhookEndpoint endpoint, bool isDelivered)
    {
        lock (_lock) Set(endpoint, Get(endpoint).WithResult(isDelivered, time.GetUtcNow()));
    }

    /// <summary>
    /// Records that a delivery attempt allowed by <see cref="TryEnter"/> was aborted without a result.
    /// </summary>
    public void RecordAborted(WebhookEndpoint endpoint)
    {
        lock (_lock) Set(endpoint, Get(endpoint).WithAbortedAttempt());
    }

    private EndpointCircuit Get(WebhookEndpoint endpoint) =>
        _circuits.GetValueOrDefault((endpoint.Tenant, endpoint.Name));

    private void Set(WebhookEndpoint endpoint, EndpointCircuit circuit)
    {
        if (circuit == default) _circuits.Remove((endpoint.Tenant, endpoint.Name));
        else _circuits[(endpoint.Tenant, endpoint.Name)] = circuit;
    }
}
