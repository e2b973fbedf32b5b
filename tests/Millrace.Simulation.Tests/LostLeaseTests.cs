using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Processes;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Tests;

public sealed class LostLeaseTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Request_ClaimedByABusyWorker_IsConvertedWithoutOtherTraffic(bool losesBroker)
    {
        var context = SynchronizationContext.Current;
        try
        {
            Assert.All(Enumerable.Range(1, 10), seed => Assert.Contains("converted", Run(seed, losesBroker)));
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    // The first worker's kernels hang, so it claims the third ticket and gives it up two seconds later. If it loses the
    // broker meanwhile, another worker receives the ticket, is told that it is taken, and acknowledges it.
    private static List<string> Run(int seed, bool losesBroker)
    {
        var line = new Timeline(seed);
        using var region = new Region(line, PlantedBug.None);
        var traffic = new Traffic(region);
        region.Clear();
        traffic.CreateAccounts();
        foreach (var edge in region.Edges) edge.Start();
        region.Workers[0].Start();
        At(2, () => traffic.SendValid(SimImageKind.Hangs, isJob: false));
        At(2.6, () => traffic.SendValid(SimImageKind.Hangs, isJob: false));
        At(3.2, () => traffic.SendValid(SimImageKind.Harmless, isJob: false));
        At(3.3, region.Workers[1].Start);
        At(3.3, region.Workers[2].Start);
        if (losesBroker) At(3.5, () => region.Workers[0].Current!.Queue.BreakAll("the connection is reset"));
        while (line.Step(TimeSpan.FromSeconds(40))) Assert.Null(region.Checker.First);
        return [.. traffic.Outcomes.Keys];

        void At(double seconds, Action act) => line.After(TimeSpan.FromSeconds(seconds), null, act);
    }
}
