using Millrace.Harness.Running;

namespace Millrace.Harness.Watch;

/// <summary>Monitors the poison ledger's stream.</summary>
internal static class PoisonStream
{
    public const string Name = "millrace.v1.poison";

    // Edges and workers must replace a damaged stream before the alert MillracePoisonLedgerBehind fires.
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Returns the number of edges and workers that are not following the stream.</summary>
    public static async Task<int> CountBehindAsync(RunningRegion region, CancellationToken cancellationToken)
    {
        using var client = new HttpClient();
        return (int)await new Metrics(client).SumAsync(
            region.Edges.Concat(region.Workers).Select(role => role.Start.Address),
            "millrace_queue_rabbit_poison_behind", _ => true, cancellationToken);
    }

    /// <summary>
    /// Returns the number of edges and workers that are still not following the stream after time to recover.
    /// </summary>
    public static async Task<int> CountStuckAsync(
        RunningRegion region, TimeProvider time, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var behind = await CountBehindAsync(region, cancellationToken);
            if (behind == 0 || time.GetElapsedTime(start) > RecoveryTimeout) return behind;
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
    }

    /// <summary>
    /// Returns how often the stream has been replaced. Reads the logs, because a restart resets a process's counters.
    /// </summary>
    public static int CountReplacements(RunningRegion region) => region.Edges.Concat(region.Workers)
        .Concat(region.WebhookSenders).SelectMany(role => File.ReadLines(role.Start.LogPath))
        .Count(line => line.Contains("Replacing the damaged poison ledger stream", StringComparison.Ordinal));
}
