using Millrace.Harness.Running;

namespace Millrace.Harness.Bills;

/// <summary>Controls the processes that record usage: a region's edges and workers.</summary>
internal static class Recorders
{
    private const string Journal = ".journal";

    /// <summary>
    /// Stops all recorders, which ship their usage on shutdown. If any usage remains, they are restarted and stopped up
    /// to two more times.
    /// </summary>
    /// <returns>The remaining journals. Empty if all usage was shipped.</returns>
    public static async Task<IReadOnlyList<string>> StopAsync(RunningRegion region, CancellationToken cancellationToken)
    {
        const int starts = 2;
        await StopAllAsync(region);
        for (var again = 0; again < starts && FindRemainingJournals(region).Count > 0; again++)
        {
            foreach (var role in region.Edges.Concat(region.Workers).ToList())
                await region.RestartAsync(role, cancellationToken);
            await StopAllAsync(region);
        }
        return FindRemainingJournals(region);
    }

    private static Task<int[]> StopAllAsync(RunningRegion region) =>
        Task.WhenAll(region.Edges.Concat(region.Workers).Select(role => role.StopAsync()));

    private static List<string> FindRemainingJournals(RunningRegion region) =>
    [
        .. Directory.EnumerateFiles(region.Options.UsageFolder, "*" + Journal, SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(region.Options.UsageFolder, path)),
    ];
}
