using Millrace.Region.Running;

namespace Millrace.Region.Watch;

/// <summary>Monitors the poison ledger's stream and repairs it as the runbook describes.</summary>
internal static class PoisonStream
{
    public const string Name = "millrace.v1.poison";

    private static readonly TimeSpan ReconnectTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Returns the number of edges and workers that are not following the stream.</summary>
    public static async Task<int> CountBehindAsync(RunningRegion region, CancellationToken cancellationToken)
    {
        using var client = new HttpClient();
        return (int)await new Metrics(client).SumAsync(
            region.Edges.Concat(region.Workers).Select(role => role.Start.Address),
            "millrace_queue_rabbit_poison_behind", _ => true, cancellationToken);
    }

    /// <summary>
    /// Returns the number of edges and workers that are still not following the stream after time to reconnect.
    /// </summary>
    public static async Task<int> CountStuckAsync(
        RunningRegion region, TimeProvider time, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var behind = await CountBehindAsync(region, cancellationToken);
            if (behind == 0 || time.GetElapsedTime(start) > ReconnectTimeout) return behind;
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
    }

    /// <summary>Deletes the stream. Edges and workers declare it again.</summary>
    public static Task DeleteAsync(RunningRegion region) => region.Brokers.Nodes[0].ControlAsync("delete_queue", Name);
}
