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
    private readonly Histogram<double> _tries;
    private readonly Counter<long> _ends;
    private readonly Counter<long> _putOff;
    private readonly Counter<long> _turnedOff;
    private readonly Counter<long> _faults;
    private readonly AnswerTally _answers;

    public SenderMetrics(IMeterFactory factory, LiveAnswers answers)
    {
        _answers = answers.Of(ServiceDefinition.Webhooks);
        _meter = factory.Create("Millrace.Webhooks");
        _tries = _meter.CreateHistogram<double>(
            "millrace.webhooks.try.duration", "s", "Duration of webhook delivery attempts, by result.");
        _ends = _meter.CreateCounter<long>(
            "millrace.webhooks.ends", "{message}", "Webhook messages processed, by outcome.")
            .FromZero("end", "delivered", "later", "failed", "unwanted", "nothing");
        _putOff = _meter.CreateCounter<long>(
            "millrace.webhooks.putoff", "{message}", "Webhook messages deferred without a delivery attempt, by reason.")
            .FromZero("reason", "tenant", "circuit", "endpoint");
        _turnedOff = _meter.CreateCounter<long>(
            "millrace.webhooks.endpoints.off", "{endpoint}", "Webhook endpoints disabled automatically.").FromZero();
        _faults = _meter.CreateCounter<long>(
            "millrace.webhooks.faults", "{message}",
            "Webhook messages requeued because the object store or the queue failed.").FromZero();
    }

    internal void Observe(Func<int> held) =>
        _meter.CreateObservableGauge("millrace.webhooks.held", held, "{message}", "Webhook messages in progress.");

    internal void Tried(WebhookResult result, TimeSpan time) => _tries.Record(
        time.TotalSeconds, new KeyValuePair<string, object?>("result", result.ToString().ToLowerInvariant()));

    internal void Ended(string end) => _ends.Add(1, new KeyValuePair<string, object?>("end", end));

    /// <summary>
    /// Records that a message was processed and its result was stored, whether or not delivery succeeded.
    /// </summary>
    internal void Done() => _answers.Count(AnswerKind.Good);

    internal void PutOff(string reason) => _putOff.Add(1, new KeyValuePair<string, object?>("reason", reason));

    internal void TurnedOff() => _turnedOff.Add(1);

    internal void Fault()
    {
        _faults.Add(1);
        _answers.Count(AnswerKind.Bad);
    }
}
