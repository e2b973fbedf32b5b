using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Core.Tickets;

namespace Millrace.Queue;

/// <summary>Ticket metrics of the <c>Millrace.Queue</c> meter. Most instruments are tagged by lane.</summary>
public sealed class QueueMetrics
{
    private static readonly KeyValuePair<string, object?>[] LaneTags =
        [.. Lanes.All.Select(lane => new KeyValuePair<string, object?>("lane", lane.Name()))];

    private readonly Meter _meter;
    private readonly Counter<long> _enqueued;
    private readonly Counter<long> _refused;
    private readonly Counter<long> _leased;
    private readonly Counter<long> _completed;
    private readonly Counter<long> _released;

    public QueueMetrics(IMeterFactory factory)
    {
        _meter = factory.Create("Millrace.Queue");
        _enqueued = CreateCounter(
            "millrace.queue.enqueued", "Number of messages added to the queue.");
        _refused = CreateCounter(
            "millrace.queue.refused", "Number of messages rejected because the queue was full.");
        _leased = CreateCounter(
            "millrace.queue.leased", "Number of queue messages delivered to consumers.");
        _completed = CreateCounter(
            "millrace.queue.completed", "Number of messages completed and removed from the queue.");
        _released = CreateCounter(
            "millrace.queue.released", "Number of messages returned to the queue for redelivery.");
    }

    /// <summary>Registers the gauges of the backlog. They omit the cells whose backlog is unknown.</summary>
    /// <param name="health">Returns <see cref="ITicketQueue.Health"/>. Called each time metrics are collected.</param>
    public void Observe(Func<IReadOnlyList<CellHealth>> health)
    {
        _meter.CreateObservableGauge(
            "millrace.queue.depth", () => MeasureByLane(health(), lanes => lanes.Sum(lane => lane.Depth)),
            "{ticket}", "Number of messages waiting in the queue.");
        _meter.CreateObservableGauge(
            "millrace.queue.oldest.age",
            () => MeasureByLane(health(), lanes => lanes.Max(lane => lane.OldestAge).TotalSeconds),
            "s", "Age of the oldest message waiting in the queue. With RabbitMQ, this is an estimate.");
        _meter.CreateObservableGauge(
            "millrace.queue.consumers", () => MeasureByLane(health(), lanes => lanes.Min(lane => lane.Consumers)),
            "{consumer}", "Number of workers or webhook senders that consume the RabbitMQ cell that has the fewest.");
        _meter.CreateObservableGauge(
            "millrace.queue.cells.unreadable", () => health().Count(cell => !cell.IsBacklogKnown),
            "{cell}", "Number of queue cells whose backlog this process cannot read. The other gauges omit them.");
    }

    public void RecordEnqueued(Lane lane) => _enqueued.Add(1, LaneTags[(int)lane]);

    /// <summary>Counts a ticket that was rejected because its lane was full.</summary>
    public void RecordRejected(Lane lane) => _refused.Add(1, LaneTags[(int)lane]);

    public void RecordLeased(Lane lane) => _leased.Add(1, LaneTags[(int)lane]);

    public void RecordCompleted(Lane lane) => _completed.Add(1, LaneTags[(int)lane]);

    public void RecordReleased(Lane lane) => _released.Add(1, LaneTags[(int)lane]);

    private Counter<long> CreateCounter(string name, string description) =>
        _meter.CreateCounter<long>(name, "{ticket}", description)
            .InitializeToZero("lane", Lanes.All.Select(lane => lane.Name()));

    private static IEnumerable<Measurement<double>> MeasureByLane(
        IReadOnlyList<CellHealth> health, Func<IEnumerable<LaneHealth>, double?> measure) =>
        from cell in health
        where cell.IsBacklogKnown
        from lane in cell.Lanes
        group lane by lane.Lane into lanes
        let value = measure(lanes)
        where value is not null
        select new Measurement<double>(value.Value, LaneTags[(int)lanes.Key]);
}
