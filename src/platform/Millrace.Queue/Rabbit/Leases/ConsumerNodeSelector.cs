namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Selects the node that a queue's consumer connects to. The consumer moves to the next node after each failure and
/// skips nodes that appear to drop deliveries. A node drops deliveries when its local replica of the quorum queue is
/// down, because the leader delegates delivery to that replica. Thread-safe.
/// </summary>
/// <typeparam name="T">
/// Identifies one connection to a node, so that a node is trusted again after a reconnect.
/// </typeparam>
/// <param name="first">The zero-based index of the first node to try.</param>
internal sealed class ConsumerNodeSelector<T>(int first, TimeProvider time)
    where T : class
{
    /// <summary>
    /// How long a node that appears to drop deliveries is skipped. Its replica may have recovered after this time.
    /// </summary>
    public static readonly TimeSpan SuspectDuration = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Closing a consumer's channel requeues any dropped deliveries. A redelivery that arrives within this time after
    /// switching nodes is taken as evidence that the previous node dropped it.
    /// </summary>
    public static readonly TimeSpan RedeliveryWindow = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<(T Node, long At)> _suspects = [];
    private int _turn = first;
    private (T Node, long At)? _left;

    /// <summary>The index at which the search for a node starts.</summary>
    public int Turn
    {
        get
        {
            lock (_lock) return _turn;
        }
    }

    /// <summary>Returns whether a node should be skipped as long as another node is available.</summary>
    public bool IsSuspect(T node)
    {
        lock (_lock)
        {
            _suspects.RemoveAll(doubt => time.GetElapsedTime(doubt.At) > SuspectDuration);
            return _suspects.Exists(doubt => doubt.Node.Equals(node));
        }
    }

    /// <summary>Advances to the next node after the consumer was lost or could not subscribe.</summary>
    public void RecordFailure()
    {
        lock (_lock) _turn++;
    }

    /// <summary>Advances to the next node because the given node has stopped delivering messages.</summary>
    /// <param name="isProven">
    /// Whether the queue had ready messages the whole time, which proves that the node should have delivered some.
    /// </param>
    public void RecordIdleNode(T node, bool isProven)
    {
        lock (_lock)
        {
            _turn++;
            if (isProven) MarkSuspect(node);
            else _left = (node, time.GetTimestamp());
        }
    }

    /// <summary>Records a delivery from a node.</summary>
    /// <param name="isAgain">Whether the message is a redelivery.</param>
    public void RecordDelivery(T node, bool isAgain)
    {
        lock (_lock)
        {
            if (_left is not { } left || left.Node.Equals(node)) return;
            _left = null;
            if (isAgain && time.GetElapsedTime(left.At) < RedeliveryWindow) MarkSuspect(left.Node);
        }
    }

    private void MarkSuspect(T node)
    {
        _suspects.RemoveAll(doubt => doubt.Node.Equals(node));
        _suspects.Add((node, time.GetTimestamp()));
    }
}
