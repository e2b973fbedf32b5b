using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>
/// The queues of a region: one quorum queue per cell and lane, a dead-letter queue, and the poison ledger stream.
/// </summary>
internal sealed class RabbitTopology
{
    // With three replicas, a majority remains after one node fails.
    private const int ReplicaCount = 3;

    // Stream retention is evaluated only when a segment fills up, so segments are kept small.
    private const int SegmentBytes = 1 << 20;

    private readonly RabbitQueueOptions _options;

    public RabbitTopology(RabbitQueueOptions options)
    {
        _options = options;
        DeadLetterQueue = $"{options.QueuePrefix}.dead";
        PoisonStream = $"{options.QueuePrefix}.poison";
        PoisonRepairLock = $"{PoisonStream}.repair";
        PoisonProbe = new($"{PoisonStream}.probe", new Dictionary<string, object?>
        {
            ["x-queue-type"] = "stream",

            // A node can read a stream only from its own replica. RabbitMQ reduces this value to the cluster size.
            ["x-initial-cluster-size"] = RabbitQueueOptions.NodesMax,
        });
        Queues =
        [
            new(DeadLetterQueue, CreateQuorumArguments(options.DeadMax)),
            new(PoisonStream, CreateStreamArguments()),
            .. Enumerable.Range(0, options.Cells).SelectMany(
                cell => Lanes.All.Select(lane => CreateLaneQueue(cell, lane))),
        ];
    }

    /// <summary>
    /// The name of the dead-letter queue, which receives invalid messages and tickets that exceeded the delivery limit.
    /// </summary>
    public string DeadLetterQueue { get; }

    /// <summary>The name of the poison ledger stream.</summary>
    public string PoisonStream { get; }

    /// <summary>The name of the exclusive queue that a process holds to replace the poison ledger stream.</summary>
    public string PoisonRepairLock { get; }

    /// <summary>A temporary stream that shows whether streams work in general.</summary>
    public QueueDeclaration PoisonProbe { get; }

    /// <summary>The declarations of all permanent queues and the stream.</summary>
    public IReadOnlyList<QueueDeclaration> Queues { get; }

    /// <summary>Returns the name of the queue for a cell and lane.</summary>
    public string GetQueueName(int cell, Lane lane) =>
        FormattableString.Invariant($"{_options.QueuePrefix}.{cell}.{lane.Name()}");

    /// <summary>
    /// Returns the index of the queue's preferred node. Adjacent cells and lanes use different nodes.
    /// </summary>
    public static int GetPreferredNode(int cell, Lane lane) => cell + (int)lane;

    private QueueDeclaration CreateLaneQueue(int cell, Lane lane) => new(
        GetQueueName(cell, lane),
        new Dictionary<string, object?>(CreateQuorumArguments(GetMaxLength(lane)))
        {
            // Workers dead-letter tickets that exceed the delivery limit, so the broker's limit is only a fallback. The
            // at-least-once dead-letter strategy is not used, because a crash of its worker processes in the broker can
            // leave every queue on a node without a leader.
            ["x-delivery-limit"] = _options.DeliveryLimit * 2,
            ["x-dead-letter-exchange"] = "",
            ["x-dead-letter-routing-key"] = DeadLetterQueue,
        });

    private static Dictionary<string, object?> CreateQuorumArguments(int lengthMax) => new()
    {
        ["x-queue-type"] = "quorum",
        ["x-quorum-initial-group-size"] = ReplicaCount,
        ["x-max-length"] = lengthMax,
        ["x-overflow"] = "reject-publish",
    };

    private Dictionary<string, object?> CreateStreamArguments() => new()
    {
        ["x-queue-type"] = "stream",
        ["x-initial-cluster-size"] = ReplicaCount,
        ["x-max-age"] = FormattableString.Invariant($"{(long)Math.Ceiling(_options.PoisonAge.TotalHours)}h"),
        ["x-max-length-bytes"] = _options.PoisonBytesMax,
        ["x-stream-max-segment-size-bytes"] = SegmentBytes,
    };

    /// <summary>Returns the length limit (x-max-length) of a lane's queue.</summary>
    public int GetMaxLength(Lane lane) => lane switch
    {
        Lane.Interactive => _options.InteractiveMax,
        Lane.Heavy => _options.HeavyMax,
        Lane.Bulk => _options.BulkMax,
        _ => _options.WebhookMax,
    };
}
