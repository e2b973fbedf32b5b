using Millrace.Engines;

namespace Millrace.Harness.Watch;

/// <summary>Finds the leaders of the queues.</summary>
internal static class Leaders
{
    /// <summary>Returns the node that leads the most queues of a lane.</summary>
    /// <exception cref="InvalidOperationException">No queue of the lane has a leader.</exception>
    public static async Task<RabbitNode> BusiestAsync(RabbitCluster brokers, string lane = "interactive")
    {
        // After a partition, a node may temporarily report no queues. Starting rabbitmqctl here would take enough CPU
        // time from a loaded region to cause a backlog just before the fault.
        foreach (var asked in brokers.Nodes)
        {
            if (Find(brokers, await asked.GetLeadersAsync(), lane) is { } leader) return leader;
        }
        throw new InvalidOperationException($"No node reports a leader for lane {lane}.");
    }

    /// <summary>Returns the running node that leads the most queues of a lane, according to the given node.</summary>
    /// <exception cref="InvalidOperationException">The node reports no leader.</exception>
    public static async Task<RabbitNode> BusiestAsync(RabbitCluster brokers, RabbitNode asked, string lane)
    {
        var lines = (await asked.ControlAsync("list_queues", "--quiet", "--no-table-headers", "name", "leader"))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t'));
        return Find(brokers, lines.Select(cells => KeyValuePair.Create(cells[0], cells[^1].Trim())), lane)
            ?? throw new InvalidOperationException($"{asked.Name} reports no leader for lane {lane}.");
    }

    private static RabbitNode? Find(
        RabbitCluster brokers, IEnumerable<KeyValuePair<string, string>> leaderByQueue, string lane)
    {
        var leader = leaderByQueue
            .Where(queue => queue.Key.EndsWith($".{lane}", StringComparison.Ordinal) && queue.Value.Length > 0)
            .CountBy(queue => queue.Value).OrderByDescending(count => count.Value).FirstOrDefault().Key;
        return leader is null
            ? null
            : brokers.Nodes.Single(node => leader.StartsWith(node.Name, StringComparison.Ordinal));
    }
}
