using Millrace.Simulation.Bugs;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// Runs one seed of the usage scenario. For a few hours, usage is recorded, shipped and sealed while faults are
/// injected. After faults stop, every record must be sealed exactly once and appear in the ledger.
/// </summary>
internal sealed class UsageScenario : IDisposable
{
    private const int BurstsMax = 10;
    private const int BurstRecordsMax = 9;
    private const int FaultsMax = 6;
    private const long EventsMax = 200_000;
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan FaultDuration = TimeSpan.FromHours(2.2);
    private static readonly TimeSpan HealthyDuration = TimeSpan.FromHours(2.2);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(20);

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
    public static SeedResult Run(int seed, PlantedBug bug, SimTrace? trace)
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

    private SeedResult Run(int seed)
    {
        foreach (var recorder in _region.Recorders) recorder.Start();
        foreach (var sealer in _region.Sealers) sealer.Start();
        Plan();
        RunUntil(FaultDuration);
        _line.Trace?.Write(_line.Now, "FAULTS", "stopped");
        _region.Clear();
        RunUntil(FaultDuration + HealthyDuration);
        if (_region.Checker.First is null) _region.Seals.CheckFinalState(Begin, Begin + _line.Now - Lateness);
        if (_line.HasCrossThreadCall)
            _region.Checker.ReportViolation("thread", "code escaped from its context to the thread pool");
        return new SeedResult(
            seed, _region.Checker.First, _line.Events, _line.EventHash, _line.Now, CountOutcomes(), _line.Trace);
    }

    private void Plan()
    {
        for (var burst = _line.Chance.Next(3, BurstsMax); burst > 0; burst--) ScheduleInFaultPhase(Burst);
        for (var fault = _line.Chance.Next(FaultsMax); fault > 0; fault--) ScheduleInFaultPhase(InjectFault);
    }

    // Records several requests within a few minutes, so that they need more than one batch.
    private void Burst()
    {
        var recorder = Any(_region.Recorders);
        for (var record = _line.Chance.Next(1, BurstRecordsMax); record > 0; record--)
            _line.After(_line.Between(0, 400_000), null, () => recorder.Record(isJob: _line.Hits(0.2)));
    }

    private void InjectFault()
    {
        Action[] faults =
        [
            () => Any(_region.Recorders).Kill(),
            () => Any(_region.Recorders).Kill(),
            () => Any(_region.Sealers).Kill(),
            () => StartOutage("the store is", away => _region.Bucket.IsDown = away),
            () => StartOutage("the ledger is", away => _region.Ledger.IsDown = away),
        ];
        faults[_line.Chance.Next(faults.Length)]();
    }

    private void StartOutage(string what, Action<bool> set)
    {
        var time = _line.Between(20_000, 3_000_000);
        _line.Trace?.Write(_line.Now, "NEMESIS", $"{what} down for {time.TotalMinutes:0.0} min");
        set(true);
        _line.After(time, null, () => set(false));
    }

    private void ScheduleInFaultPhase(Action act) =>
        _line.After(_line.Between(0, FaultDuration.TotalMilliseconds), null, act);

    private T Any<T>(IReadOnlyList<T> some) => some[_line.Chance.Next(some.Count)];

    private void RunUntil(TimeSpan time)
    {
        while (_region.Checker.First is null && _line.Now < time)
        {
            var look = _line.Now + CheckInterval < time ? _line.Now + CheckInterval : time;
            while (_line.Events < EventsMax && _line.Step(look))
            {
                // Each call to Step runs one event.
            }
            if (_line.Events >= EventsMax)
                _region.Checker.ReportViolation("end", $"reached the limit of {EventsMax} events");
            _region.Seals.Check();
        }
    }

    private Dictionary<string, int> CountOutcomes()
    {
        var checker = _region.Seals;
        return new()
        {
            ["record"] = checker.Records,
            ["seal"] = checker.Entries - checker.LateEntries,
            ["late"] = checker.LateEntries,
        };
    }
}
