using Millrace.Engines;

namespace Millrace.Harness.Watch;

/// <summary>Finds the leaders of the queues.</summary>
internal static class Leaders
{
    /// <summary>Returns the node that leads the most queues of a lane.</summary>
    /// <exception cref="InvalidOperationException">No queue of the lane has a leader.</exception>
    public static async Task<RabbitNode> BusiestAsync(RabbitCluster brokers, string lane = "interactive")
    {
        // After a partition, a node may temporarily report no queues.
        foreach (var asked in brokers.Nodes)
        {
            if (await FindAsync(brokers, asked, lane) is { } leader) return leader;
        }
        throw new InvalidOperationException($"No node reports a leader for lane {lane}.");
    }

    /// <summary>Returns the node that leads the most queues of a lane, according to the given node.</summary>
    /// <exception cref="InvalidOperationException">The node reports no leader.</exception>
    public static async Task<RabbitNode> BusiestAsync(RabbitCluster brokers, RabbitNode asked, string lane) =>
        await FindAsync(brokers, asked, lane)
        ?? throw new InvalidOperationException($"{asked.Name} reports no leader for lane {lane}.");

    private static async Task<RabbitNode?> FindAsync(RabbitCluster brokers, RabbitNode asked, string lane)
    {
        var lines = (await asked.ControlAsync("list_queues", "--quiet", "--no-table-headers", "name", "leader"))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var leader = lines.Where(line => line.Contains($".{lane}\t", StringComparison.Ordinal))
            .Select(line => line.Split('\t')[^1].Trim())
            .Where(name => name.Length > 0)
            .CountBy(name => name).OrderByDescending(count => count.Value).Select(count => count.Key).FirstOrDefault();
        return leader is null
            ? null
            : brokers.Nodes.Single(node => leader.StartsWith(node.Name, StringComparison.Ordinal));
    }
}
