using System.Diagnostics.Metrics;
using Millrace.Core.Availability;
using Millrace.Core.Telemetry;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks;

/// <summary>
/// Records webhook metrics in the <c>Millrace.Webhooks</c> meter, and the public availability figures defined by
/// <see cref="ServiceDefinition.Webhooks"/>. Metrics are not tagged with tenants or URLs.
/// </summary>
public sealed class SenderMetrics
{
    private readonly Meter _meter;
    private readonly Histogram<double> _attempts;
    private readonly Counter<long> _outcomes;
    private readonly Counter<long> _deferred;
    private readonly Counter<long> _disabled;
    private readonly Counter<long> _faults;
    private readonly ResponseCounter _answers;

    public SenderMetrics(IMeterFactory factory, ResponseCounters answers)
    {
        _answers = answers.GetCounter(ServiceDefinition.Webhooks);
        _meter = factory.Create("Millrace.Webhooks");
        _attempts = _meter.CreateHistogram<double>(
            "millrace.webhooks.try.duration", "s", "Duration of webhook delivery attempts, by result.");
        _outcomes = _meter.CreateCounter<long>(
            "millrace.webhooks.ends", "{message}", "Webhook messages processed, by outcome.")
            .InitializeToZero("end", "delivered", "later", "failed", "unwanted", "nothing");
        _deferred = _meter.CreateCounter<long>(
            "millrace.webhooks.putoff", "{message}", "Webhook messages deferred without a delivery attempt, by reason.")
            .InitializeToZero("reason", "tenant", "circuit", "endpoint");
        _disabled = _meter.CreateCounter<long>(
            "millrace.webhooks.endpoints.off", "{endpoint}",
            "Webhook endpoints disabled automatically.").InitializeToZero();
        _faults = _meter.CreateCounter<long>(
            "millrace.webhooks.faults", "{message}",
            "Webhook messages requeued because the object store or the queue failed.").InitializeToZero();
    }

    internal void Observe(Func<int> held) =>
        _meter.CreateObservableGauge("millrace.webhooks.held", held, "{message}", "Webhook messages in progress.");

    internal void RecordAttempt(WebhookResult result, TimeSpan time) => _attempts.Record(
        time.TotalSeconds, new KeyValuePair<string, object?>("result", result.ToString().ToLowerInvariant()));

    internal void RecordOutcome(string end) => _outcomes.Add(1, new KeyValuePair<string, object?>("end", end));

    /// <summary>
    /// Records that a message was processed and its result was stored, whether or not delivery succeeded.
    /// </summary>
    internal void RecordProcessed() => _answers.Count(ResponseKind.Good);

    internal void RecordDeferred(string reason) =>
        _deferred.Add(1, new KeyValuePair<string, object?>("reason", reason));

    internal void RecordEndpointDisabled() => _disabled.Add(1);

    internal void RecordFault()
    {
        _faults.Add(1);
        _answers.Count(ResponseKind.Bad);
    }
}
