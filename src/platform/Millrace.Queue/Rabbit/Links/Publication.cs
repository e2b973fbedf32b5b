using RabbitMQ.Client;

namespace Millrace.Queue.Rabbit.Links;

/// <summary>The outcome of one publish attempt.</summary>
internal enum PublishOutcome
{
    /// <summary>The broker confirmed the message, so a majority of replicas has it on disk.</summary>
    Stored,

    /// <summary>
    /// The broker sent a negative confirm because the queue is full or has no leader. The message is not stored.
    /// </summary>
    Refused,

    /// <summary>
    /// The in-flight limit is reached, or every node is blocked by a resource alarm. The message is not stored.
    /// </summary>
    Crowded,

    /// <summary>The broker returned the message as unroutable because the queue does not exist.</summary>
    Unrouted,

    /// <summary>The message was never sent to the node.</summary>
    Unsent,

    /// <summary>The channel was lost or the confirm timed out. The message may or may not be stored.</summary>
    Unknown,
}

/// <summary>A message being published, together with the state shared by all its attempts.</summary>
internal sealed class Publication(string queue, int home, string id, ReadOnlyMemory<byte> body)
{
    /// <summary>The header that contains <see cref="EarlierDeliveries"/>.</summary>
    public const string DeliveriesHeader = "x-millrace-deliveries";

    private volatile bool _isOver;
    private volatile PublishAttempt? _stored;
    private PublishAttempt? _current;

    /// <summary>The name of the target queue.</summary>
    public string Queue { get; } = queue;

    /// <summary>The index of the preferred node, which is the same for all messages to a queue.</summary>
    public int PreferredNode { get; } = home;

    /// <summary>The message ID, used to match a basic.return to this message.</summary>
    public string Id { get; } = id;

    public ReadOnlyMemory<byte> Body { get; } = body;

    /// <summary>
    /// Whether the caller has stopped waiting. Attempts that have not been sent yet are then skipped.
    /// </summary>
    public bool IsAbandoned => _isOver;

    /// <summary>The reason for dead-lettering the message, or null for a normal message.</summary>
    public string? Reason { get; init; }

    /// <summary>For a copy of a returned ticket, the deliveries that already count toward the delivery limit.</summary>
    public int EarlierDeliveries { get; init; }

    /// <summary>The number of attempts so far.</summary>
    public int AttemptCount { get; private set; }

    /// <summary>
    /// Creates the message properties. Each attempt needs a new instance because the client library modifies it. The
    /// header table is supplied so that the library does not create its own.
    /// </summary>
    public BasicProperties CreateProperties()
    {
        var headers = new Dictionary<string, object?>();
        if (Reason is not null) headers["x-millrace-reason"] = Reason;
        if (EarlierDeliveries > 0) headers[DeliveriesHeader] = EarlierDeliveries;
        return new BasicProperties { Persistent = true, MessageId = Id, Headers = headers };
    }

    /// <summary>Starts a new attempt. An earlier attempt may still be confirmed.</summary>
    public PublishAttempt BeginAttempt()
    {
        AttemptCount++;
        var next = new PublishAttempt(this);
        Volatile.Write(ref _current, next);
        if (_stored is not null) next.Settle(PublishOutcome.Stored);
        return next;
    }

    /// <summary>Records that the caller has stopped waiting.</summary>
    public void Abandon() => _isOver = true;

    // A confirm for any attempt also completes the current attempt.
    internal void OnAttemptFinished(PublishAttempt ended, PublishOutcome end)
    {
        if (end != PublishOutcome.Stored) return;
        _stored = ended;
        if (Volatile.Read(ref _current) is { } current && current != ended) current.Settle(PublishOutcome.Stored);
    }
}

/// <summary>One attempt to publish a message through one node.</summary>
internal sealed class PublishAttempt(Publication publication)
{
    private readonly TaskCompletionSource<PublishOutcome> _end = new(
        TaskCreationOptions.RunContinuationsAsynchronously);

    public Publication Publication { get; } = publication;

    /// <summary>Completes with the outcome of the attempt.</summary>
    public Task<PublishOutcome> End => _end.Task;

    /// <summary>The <see cref="TimeProvider"/> timestamp at which the message was sent.</summary>
    public long WrittenAt { get; set; }

    /// <summary>Whether the broker returned the message as unroutable because the queue does not exist.</summary>
    public bool IsReturned { get; set; }

    /// <summary>Completes the attempt. Only the first outcome is used.</summary>
    public void Finish(PublishOutcome end)
    {
        Settle(end);
        Publication.OnAttemptFinished(this, end);
    }

    internal void Settle(PublishOutcome end) => _end.TrySetResult(end);
}
