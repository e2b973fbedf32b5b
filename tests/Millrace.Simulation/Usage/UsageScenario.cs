using Millrace.Simulation.Bugs;
using Millrace.Simulation.Clockwork;

namespace Millrace.Simulation.Usage;

/// <summary>
/// Runs one seed of the usage scenario. For a few hours, usage is recorded, shipped and sealed while faults are
/// injected. After faults stop, every record must be sealed exactly once and appear in the ledger.
/// </summary>
internal sealed class UsageScenario : IDisposable
{
    private const int BurstsMax = 10;
    private const int BurstRecordsMax = 9;
    private const int HarmsMax = 6;
    private const long EventsMax = 200_000;
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Rough = TimeSpan.FromHours(2.2);
    private static readonly TimeSpan Fair = TimeSpan.FromHours(2.2);
    private static readonly TimeSpan Look = TimeSpan.FromMinutes(20);

    // The maximum time until an hour is sealed: the recorder's shipping and polling intervals, the seal delay, and one
    // sealer interval.
    private static readonly TimeSpan Lateness = TimeSpan.FromMinutes(31) + SealerHost.Options.SealDelay
        + SealerHost.Options.Interval + TimeSpan.FromMinutes(3);

    private readonly UsageRegion _region;
    private readonly Timeline _line;

    private UsageScenario(int seed, PlantedBug bug, SimTrace? trace)
    {
        _line = new Timeline(seed) { Trace = trace };
        _region = new UsageRegion(_line, bug);
    }

    /// <summary>Runs a seed.</summary>
    /// <param name="bug">The bug to plant.</param>
    /// <param name="trace">The trace to write, or null for none.</param>
    public static Verdict Run(int seed, PlantedBug bug, SimTrace? trace)
    {
        var outside = SynchronizationContext.Current;
        try
        {
            using var scenario = new UsageScenario(seed, bug, trace);
            return scenario.Run(seed);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outside);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _region.Dispose();

    private Verdict Run(int seed)
    {
        foreach (var recorder in _region.Recorders) recorder.Start();
        foreach (var sealer in _region.Sealers) sealer.Start();
        Plan();
        RunUntil(Rough);
        _line.Trace?.Say(_line.Now, "FAULTS", "stopped");
        _region.Clear();
        RunUntil(Rough + Fair);
        if (_region.Verdict.First is null) _region.Judge.End(Begin, Begin + _line.Now - Lateness);
        if (_line.IsTorn) _region.Verdict.Broken("thread", "code escaped from its context to the thread pool");
        return new Verdict(
            seed, _region.Verdict.First, _line.Events, _line.Print, _line.Now, Words(), _line.Trace);
    }

    private void Plan()
    {
        for (var burst = _line.Chance.Next(3, BurstsMax); burst > 0; burst--) InRough(Burst);
        for (var fault = _line.Chance.Next(HarmsMax); fault > 0; fault--) InRough(Strike);
    }

    // Records several requests within a few minutes, so that they need more than one batch.
    private void Burst()
    {
        var recorder = Any(_region.Recorders);
        for (var record = _line.Chance.Next(1, BurstRecordsMax); record > 0; record--)
            _line.After(_line.Between(0, 400_000), null, () => recorder.Record(isJob: _line.Hits(0.2)));
    }

    private void Strike()
    {
        Action[] faults =
        [
            () => Any(_region.Recorders).Kill(),
            () => Any(_region.Recorders).Kill(),
            () => Any(_region.Sealers).Kill(),
            () => Away("the store is", away => _region.Bucket.IsAway = away),
            () => Away("the ledger is", away => _region.Ledger.IsAway = away),
        ];
        faults[_line.Chance.Next(faults.Length)]();
    }

    private void Away(string what, Action<bool> set)
    {
        var time = _line.Between(20_000, 3_000_000);
        _line.Trace?.Say(_line.Now, "NEMESIS", $"{what} down for {time.TotalMinutes:0.0} min");
        set(true);
        _line.After(time, null, () => set(false));
    }

    private void InRough(Action act) => _line.After(_line.Between(0, Rough.TotalMilliseconds), null, act);

    private T Any<T>(IReadOnlyList<T> some) => some[_line.Chance.Next(some.Count)];

    private void RunUntil(TimeSpan time)
    {
        while (_region.Verdict.First is null && _line.Now < time)
        {
            var look = _line.Now + Look < time ? _line.Now + Look : time;
            while (_line.Events < EventsMax && _line.Step(look))
            {
                // Each call to Step runs one event.
            }
            if (_line.Events >= EventsMax) _region.Verdict.Broken("end", $"reached the limit of {EventsMax} events");
            _region.Judge.Look();
        }
    }

    private Dictionary<string, int> Words()
    {
        var checker = _region.Judge;
        return new()
        {
            ["record"] = checker.Records,
            ["seal"] = checker.Entries - checker.LateEntries,
            ["late"] = checker.LateEntries,
        };
    }
}
