using System.Collections.Concurrent;
using System.Globalization;
using Millrace.Simulation.Bugs;

namespace Millrace.Simulation;

/// <summary>Runs a range of seeds in parallel.</summary>
internal static class Sweep
{
    /// <summary>The default first seed.</summary>
    public const int FirstSeed = 1;

    /// <summary>The default number of seeds.</summary>
    public const int Seeds = 10_000;

    /// <summary>Runs a range of seeds and stops at the first failure.</summary>
    public static SweepResult Run(int first, int count, PlantedBug bug, CancellationToken cancellationToken)
    {
        var failed = new ConcurrentBag<SeedResult>();
        var words = new ConcurrentDictionary<string, int>();
        long events = 0, ran = 0;
        var options = new ParallelOptions { CancellationToken = cancellationToken };
        Parallel.For(first, first + count, options, (seed, loop) =>
        {
            var verdict = SeedRun.Run(seed, bug);
            Interlocked.Add(ref events, verdict.Events);
            Interlocked.Increment(ref ran);
            foreach (var (word, times) in verdict.Words) words.AddOrUpdate(word, times, (_, known) => known + times);
            if (verdict.Broken is null) return;
            failed.Add(verdict);
            loop.Break();
        });
        return new SweepResult(failed.MinBy(verdict => verdict.Seed), ran, events, words);
    }
}

/// <summary>The combined result of a range of seeds.</summary>
/// <param name="Failed">The result of the lowest failing seed, or null if all passed.</param>
/// <param name="Seeds">The number of seeds that ran.</param>
/// <param name="Events">The total number of events.</param>
/// <param name="Words">The counts of response outcomes, usage records and seals.</param>
internal sealed record SweepResult(
    SeedResult? Failed, long Seeds, long Events, IReadOnlyDictionary<string, int> Words)
{
    /// <summary>Formats a summary for the console.</summary>
    /// <param name="first">The first seed.</param>
    /// <param name="took">The elapsed real time.</param>
    public string FormatSummary(int first, TimeSpan took)
    {
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{Seeds} seeds from {first}, {Events} events, {took.TotalSeconds:0.0} s, failed: {Failed?.Seed}");
        var told = Words.OrderByDescending(word => word.Value).Select(word => string.Create(
            CultureInfo.InvariantCulture, $"  {word.Value,8} times: {word.Key}"));
        return string.Join('\n', told.Prepend(line));
    }
}
