using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using Millrace.Core.Telemetry;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>RabbitMQ-specific metrics of the <c>Millrace.Queue</c> meter.</summary>
public sealed class RabbitMetrics
{
    private static readonly string[] AlarmResources = [BrokerAlarm.Memory, BrokerAlarm.Disk];

    private readonly Meter _meter;
    private readonly Histogram<double> _confirm;
    private readonly Counter<long> _republished;
    private readonly Counter<long> _connects;
    private readonly Counter<long> _parked;
    private readonly Counter<long> _subscriptions;
    private readonly Counter<long> _returned;
    private readonly Counter<long> _poisonReplaced;
    private readonly Counter<long> _poisonRestored;

    public RabbitMetrics(IMeterFactory factory, IOptions<RabbitQueueOptions> options)
    {
        _meter = factory.Create("Millrace.Queue");
        _confirm = _meter.CreateHistogram<double>(
            "millrace.queue.rabbit.confirm", "s",
            "Time from publishing a message until RabbitMQ confirms it, by node.");
        _republished = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.republished", "{ticket}",
            "Number of messages republished because a publisher confirm timed out or was lost.")
            .InitializeToZero();
        _connects = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.connects", "{connect}", "Number of connection attempts, by node and outcome.")
            .InitializeToZero(("node", "outcome"), GetConnectTagValues(options.Value));
        _parked = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.parked", "{message}",
            "Number of invalid or repeatedly redelivered messages moved to the dead-letter queue.")
            .InitializeToZero();
        _subscriptions = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.subscriptions", "{subscription}",
            "Number of consumers started, each on a new channel.")
            .InitializeToZero();
        _returned = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.returned", "{ticket}",
            "Number of prefetched tickets that a busy worker returned to the queue for other workers.")
            .InitializeToZero();
        _poisonReplaced = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.poison.replaced", "{stream}",
            "Number of times this process replaced a damaged poison ledger stream.")
            .InitializeToZero();
        _poisonRestored = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.poison.restored", "{event}",
            "Number of events that this process found missing from the poison ledger stream and queued to republish.")
            .InitializeToZero();
    }

    internal void RecordConfirm(string node, TimeSpan time) =>
        _confirm.Record(time.TotalSeconds, new KeyValuePair<string, object?>("node", node));

    internal void RecordRepublish() => _republished.Add(1);

    internal void RecordConnect(string node, bool isUp) => _connects.Add(
        1,
        new KeyValuePair<string, object?>("node", node),
        new KeyValuePair<string, object?>("outcome", isUp ? "up" : "failed"));

    private static IEnumerable<(string Node, string Outcome)> GetConnectTagValues(RabbitQueueOptions options) =>
        options.Nodes.Select(node => new NodeAddress(node, options).Name)
            .SelectMany(node => new[] { (node, "up"), (node, "failed") });

    internal void ObservePoisonLog(Func<bool> isBehind) => _meter.CreateObservableGauge(
        "millrace.queue.rabbit.poison.behind", () => isBehind() ? 1 : 0,
        description:
            "Whether this process has fallen behind in reading the shared log of kernel crashes (1) or not (0).");

    internal void ObserveAlarm(Func<bool> isConnected, Func<string?> alarm) => _meter.CreateObservableGauge(
        "millrace.queue.rabbit.alarm", () => isConnected() ? MeasureAlarm(alarm() ?? "") : [],
        description: "Whether RabbitMQ blocks publishers for lack of `memory` or `disk` space (1) or not (0).");

    private static IEnumerable<Measurement<int>> MeasureAlarm(string alarm) =>
        from resource in AlarmResources
        select new Measurement<int>(
            alarm.Contains(resource, StringComparison.Ordinal) ? 1 : 0,
            new KeyValuePair<string, object?>("resource", resource));

    internal void RecordPoisonReplaced() => _poisonReplaced.Add(1);

    internal void RecordPoisonRestored(int events) => _poisonRestored.Add(events);

    internal void RecordDeadLetter() => _parked.Add(1);

    internal void RecordSubscription() => _subscriptions.Add(1);

    internal void RecordReturn() => _returned.Add(1);
}
