using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using Millrace.Core.Telemetry;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>What the broker's nodes do to us, for operators: meter <c>Millrace.Queue</c>.</summary>
public sealed class RabbitMetrics
{
    private readonly Meter _meter;
    private readonly Histogram<double> _confirm;
    private readonly Counter<long> _republished;
    private readonly Counter<long> _connects;
    private readonly Counter<long> _parked;

    /// <summary>Makes the instruments.</summary>
    public RabbitMetrics(IMeterFactory factory, IOptions<RabbitQueueOptions> options)
    {
        _meter = factory.Create("Millrace.Queue");
        _confirm = _meter.CreateHistogram<double>(
            "millrace.queue.rabbit.confirm", "s", "Time from writing a ticket to a node to its confirm, by node.");
        _republished = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.republished", "{ticket}", "Tickets published again, as a confirm was late or lost.")
            .FromZero();
        _connects = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.connects", "{connect}", "Connects to a node, by node and outcome.")
            .FromZero(("node", "outcome"), Connects(options.Value));
        _parked = _meter.CreateCounter<long>(
            "millrace.queue.rabbit.parked", "{message}", "Messages that were no tickets, moved to the dead letters.")
            .FromZero();
    }

    internal void Confirmed(string node, TimeSpan time) =>
        _confirm.Record(time.TotalSeconds, new KeyValuePair<string, object?>("node", node));

    internal void Republished() => _republished.Add(1);

    internal void Connected(string node, bool isUp) => _connects.Add(
        1,
        new KeyValuePair<string, object?>("node", node),
        new KeyValuePair<string, object?>("outcome", isUp ? "up" : "failed"));

    private static IEnumerable<(string Node, string Outcome)> Connects(RabbitQueueOptions options) =>
        options.Nodes.Select(node => new NodeAddress(node, options).Name)
            .SelectMany(node => new[] { (node, "up"), (node, "failed") });

    internal void ObservePoisonLog(Func<bool> isBehind) => _meter.CreateObservableGauge(
        "millrace.queue.rabbit.poison.behind", () => isBehind() ? 1 : 0,
        description: "1 while this member does not follow the poison ledger's stream.");

    internal void Parked() => _parked.Add(1);
}
