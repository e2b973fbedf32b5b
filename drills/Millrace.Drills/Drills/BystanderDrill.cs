using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Load;

namespace Millrace.Drills.Drills;

/// <summary>A drill in which an edge loses contact with workers that are all converting the same photo.</summary>
internal static class BystanderDrill
{
    private const string Srcset = "srcset";
    private const string StrikeText = "Lost contact with worker";
    private const int FaultSeconds = 5;

    public static Drill Drill { get; } = new(
        "poison-bystander", "When an edge is paused or cut off from its workers for 5 seconds, a photo that is being "
        + "converted to several widths is neither held nor quarantined. No request fails.", ActAsync)
    {
        Load = new() { ConversionsPerSecond = 2 },
        Checks = Check,
    };

    private static async Task ActAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (region, process) = (context.Region, context.Region.Region.Edges[0]);
        using var client = new ApiClient(() => [process.Start.Address], Drill.Load.Timeout, null);
        var conversions = new Conversions(client, context.History, cancellationToken);
        var (edge, before) = (region.Role(process.Name), CountStrikes());
        var workers = region.Region.Workers.Select(worker => region.Role(worker.Name).Host).ToList();
        foreach (var fault in (IFault[])[new PauseFault(edge), PacketFault.Partition([edge.Host], workers)])
        {
            // Until an image has been converted once, its requests run one at a time.
            await ConvertAsync("width=100");
            var widths = Task.WhenAll(
                Enumerable.Range(900, 4).Select(width => ConvertAsync($"width={width}&format=avif&effort=4")));
            await context.WaitAsync(0.5, cancellationToken);
            await context.InjectAsync(fault, FaultSeconds, cancellationToken);
            await widths;
        }
        await ConvertAsync("width=100");
        context.Measurements["strikes"] = CountStrikes() - before;

        Task ConvertAsync(string query) =>
            conversions.ConvertAsync(context.Callers[0], new TestImage(query, region.Photos[0], query), Srcset);

        int CountStrikes() =>
            File.ReadLines(process.Start.LogPath).Count(line => line.Contains(StrikeText, StringComparison.Ordinal));
    }

    private static IEnumerable<CheckResult> Check(DrillContext context, HistoryIndex facts)
    {
        var strikes = context.Measurements["strikes"];
        yield return CheckResult.Expect("interrupted", strikes > 0, $"{strikes} conversions lost their worker");
        var ends = facts.GetEntries(Srcset).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var failed = ends.Where(entry => !HistoryIndex.IsOk(entry)).Select(entry => $"{entry.Status} {entry.Error}")
            .ToList();
        yield return CheckResult.From(Srcset, ends.Count, $"{failed.Count} of {ends.Count} requests failed", failed);
    }
}
