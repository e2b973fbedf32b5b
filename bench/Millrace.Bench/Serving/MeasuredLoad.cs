using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Serving;

/// <summary>One kind of request, and what each round of it cost the processes that served it.</summary>
/// <param name="requests">The number of requests in a round.</param>
/// <param name="groups">The processes whose costs are added up, without their children.</param>
internal sealed class MeasuredLoad(Func<(Uri, Photo?)> request, int requests, int concurrency, params int[][] groups)
{
    private readonly List<(double PerSecond, Cost[] Costs)> _rounds = [];

    public IEnumerable<double> PerSecond => _rounds.Select(round => round.PerSecond);

    /// <summary>Runs the loads in turn, and keeps the rounds after the warm-up.</summary>
    public static async Task AlternateAsync(
        MeasuredLoad[] loads, int warmUpRounds, int rounds, CancellationToken cancellationToken)
    {
        using var generator = new LoadGenerator(TimeProvider.System);
        for (var round = -warmUpRounds; round < rounds; round++)
        {
            foreach (var load in loads) await load.RunAsync(generator, isKept: round >= 0, cancellationToken);
        }
    }

    /// <summary>Returns the microseconds of CPU time per request in each round.</summary>
    public IEnumerable<double> GetCpu(int group = 0) => _rounds.Select(round => round.Costs[group].Microseconds);

    /// <summary>Returns how often per request a thread went to sleep in each round.</summary>
    public IEnumerable<double> GetSwitches(int group = 0) => _rounds.Select(round => round.Costs[group].Switches);

    private async Task RunAsync(LoadGenerator generator, bool isKept, CancellationToken cancellationToken)
    {
        Sample[] before = [.. groups.Select(Sample.Read)];
        var run = await generator.RunAsync(_ => request(), requests, concurrency, cancellationToken);
        if (isKept) _rounds.Add((run.PerSecond, [.. groups.Select(Sample.Read).Zip(before, Subtract)]));
    }

    // A thread that has exited takes its count with it, so only the remaining threads are compared.
    private Cost Subtract(Sample after, Sample before) => new(
        (after.Cpu - before.Cpu).TotalMicroseconds / requests,
        (double)after.Switches.Sum(thread => thread.Value - before.Switches.GetValueOrDefault(thread.Key)) / requests);

    private sealed record Cost(double Microseconds, double Switches);

    private sealed record Sample(TimeSpan Cpu, Dictionary<string, long> Switches)
    {
        public static Sample Read(int[] ids)
        {
            var processes = ids.Select(id =>
                ProcessStats.Read(id) ?? throw new InvalidOperationException($"Process {id} has exited.")).ToList();
            return new(
                TimeSpan.FromTicks(processes.Sum(process => process.Own.Ticks)),
                processes.SelectMany(process => process.CountSwitchesByThread()).ToDictionary());
        }
    }
}
