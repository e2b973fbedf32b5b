namespace Millrace.Queue.Rabbit.Links;

/// <summary>The state of a node that is used to select a node for publishing.</summary>
/// <param name="IsUsable">Whether the node is connected, not blocked, and not excluded from this attempt.</param>
/// <param name="Pace">
/// The publisher confirm latency, which is at least the age of the oldest unconfirmed message.
/// </param>
internal readonly record struct NodePublishState(bool IsUsable, TimeSpan Pace);

/// <summary>
/// Selects the node for the next publish. The queue's preferred node is used unless it is unavailable or much slower
/// than the other nodes. Publishing through one node produces larger batches and 10 to 15% more throughput than
/// round-robin. An occasional message probes another node, even a slow one. Probing keeps the latency estimates current
/// and ensures that each node has used the queue before a failover, because a node's first publish to a queue requires
/// a leader.
/// </summary>
internal static class NodeSelector
{
    /// <summary>
    /// One in this many messages is sent through another node to measure its latency. The value is prime so that these
    /// messages do not always fall on the same cell.
    /// </summary>
    public const int ProbeInterval = 17;

    /// <summary>Latency differences below this value are ignored.</summary>
    public static readonly TimeSpan LatencyTolerance = TimeSpan.FromMilliseconds(20);

    private const int SlowFactor = 3;

    /// <summary>Returns the index of the selected node, or -1 if no node is usable.</summary>
    /// <param name="home">The non-negative index of the queue's preferred node.</param>
    /// <param name="turn">A counter that the caller increments for each publish.</param>
    public static int Choose(ReadOnlySpan<NodePublishState> nodes, int home, uint turn)
    {
        var best = TimeSpan.MaxValue;
        foreach (var node in nodes)
        {
            if (node.IsUsable && node.Pace < best) best = node.Pace;
        }
        if (best == TimeSpan.MaxValue) return -1;
        var strays = turn % ProbeInterval == 0;
        var first = home + (strays ? (int)(turn / ProbeInterval % (uint)nodes.Length) : 0);
        for (var step = 0; step < nodes.Length; step++)
        {
            var index = (first + step) % nodes.Length;
            if (nodes[index].IsUsable && (strays || !IsSlow(nodes[index].Pace, best))) return index;
        }
        return -1;
    }

    private static bool IsSlow(TimeSpan pace, TimeSpan best) => pace > (best * SlowFactor) + LatencyTolerance;
}
