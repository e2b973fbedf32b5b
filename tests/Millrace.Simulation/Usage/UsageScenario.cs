using Millrace.Simulation.Bugs;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// Runs one seed of the usage scenario. For a few hours, usage is recorded, shipped and sealed while faults are
/// injected. After faults stop, every record must be sealed exactly once and appear in the ledger. With several
/// regions, billing is also cut off from regions, and a region can be destroyed and then declared lost.
/// </summary>
internal sealed class UsageScenario : IDisposable
{
    private const int BurstsMax = 10;
    private const int BurstRecordsMax = 9;
    private const int FaultsMax = 6;
    private const int CutsMax = 3;
    private const long EventsMax = 200_000;
    private static readonly TimeSpan FaultDuration = TimeSpan.FromHours(2.2);
    private static readonly TimeSpan HealthyDuration = TimeSpan.FromHours(2.2);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(20);

    // The maximum time until an hour is sealed: the recorder's shipping and polling intervals, the seal delay, and one
    // sealer interval.
    private static readonly TimeSpan Lateness = TimeSpan.FromMinutes(31) + SealerHost.Options.SealDelay
        + SealerHost.Options.Interval + TimeSpan.FromMinutes(3);

    private readonly UsageWorld _world;
    private readonly Timeline _line;

    private UsageScenario(int seed, PlantedBug bug, SimTrace? trace, bool hasRegions)
    {
        _line = new Timeline(seed) { Trace = trace };
        _world = new UsageWorld(_line, bug, hasRegions);
    }

    /// <summary>Runs a seed in an installation without region records.</summary>
    public static SeedResult RunOneRegion(int seed, PlantedBug bug, SimTrace? trace) => Run(seed, bug, trace, false);

    /// <summary>Runs a seed with two or three regions.</summary>
    public static SeedResult RunSeveralRegions(int seed, PlantedBug bug, SimTrace? trace) =>
        Run(seed, bug, trace, true);

    /// <inheritdoc/>
    public void Dispose() => _world.Dispose();

    private static SeedResult Run(int seed, PlantedBug bug, SimTrace? trace, bool hasRegions)
    {
        var outside = SynchronizationContext.Current;
        try
        {
            using var scenario = new UsageScenario(seed, bug, trace, hasRegions);
            return scenario.Run(seed);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outside);
        }
    }

    private SeedResult Run(int seed)
    {
        foreach (var recorder in _world.Recorders) recorder.Start();
        foreach (var sealer in _world.Sealers) sealer.Start();
        Plan();
        RunUntil(FaultDuration);
        _line.Trace?.Write(_line.Now, "FAULTS", "stopped");
        _world.Clear();
        RunUntil(FaultDuration + HealthyDuration);
        if (_world.Checker.First is null) CheckFinalState();
        if (_line.HasCrossThreadCall)
            _world.Checker.ReportViolation("thread", "code escaped from its context to the thread pool");
        return new SeedResult(
            seed, _world.Checker.First, _line.Events, _line.EventHash, _line.Now, CountOutcomes(), _line.Trace);
    }

    private void CheckFinalState()
    {
        _world.Seals.CheckFinalState(UsageWorld.Begin, UsageWorld.Begin + _line.Now - Lateness);
        if (_world.Abandoned is null) _world.Seals.CheckLedgers(_world.Regions.Select(region => region.Ledger));
    }

    private void Plan()
    {
        for (var burst = _line.Chance.Next(3, BurstsMax); burst > 0; burst--) ScheduleInFaultPhase(Burst);
        for (var fault = _line.Chance.Next(FaultsMax); fault > 0; fault--) ScheduleInFaultPhase(InjectFault);
        if (!_world.HasRegions) return;
        for (var cut = _line.Chance.Next(CutsMax); cut > 0; cut--) ScheduleInFaultPhase(CutOffRegion);
        if (_line.Hits(0.5)) ScheduleInFaultPhase(_world.Regions[^1].Lose);
    }

    // Records several requests within a few minutes, so that they need more than one batch.
    private void Burst()
    {
        var recorder = Any(_world.Recorders);
        for (var record = _line.Chance.Next(1, BurstRecordsMax); record > 0; record--)
            _line.After(_line.Between(0, 400_000), null, () => recorder.Record(isJob: _line.Hits(0.2)));
    }

    private void InjectFault()
    {
        var region = Any(_world.Regions);
        Action[] faults =
        [
            () => Any(_world.Recorders).Kill(),
            () => Any(_world.Recorders).Kill(),
            () => Any(_world.Sealers).Kill(),
            () => StartOutage($"the store of {region.Name} is", away => region.Bucket.IsDown = away),
            () => StartOutage($"the ledger of {region.Name} is", away => region.Ledger.IsDown = away),
        ];
        faults[_line.Chance.Next(faults.Length)]();
    }

    private void CutOffRegion()
    {
        var region = _world.Regions[_line.Chance.Next(1, _world.Regions.Count)];
        StartOutage($"the link to {region.Name} is", away => region.IsCutOff = away);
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
        while (_world.Checker.First is null && _line.Now < time)
        {
            var look = _line.Now + CheckInterval < time ? _line.Now + CheckInterval : time;
            while (_line.Events < EventsMax && _line.Step(look))
            {
                // Each call to Step runs one event.
            }
            if (_line.Events >= EventsMax)
                _world.Checker.ReportViolation("end", $"reached the limit of {EventsMax} events");
            _world.Seals.Check();
        }
    }

    private Dictionary<string, int> CountOutcomes()
    {
        var checker = _world.Seals;
        if (_world.HasRegions)
        {
            return new()
            {
                ["regional record"] = checker.Records,
                ["regional seal"] = checker.Entries,
                ["region declared lost"] = _world.Abandoned is null ? 0 : 1,
            };
        }
        return new()
        {
            ["record"] = checker.Records,
            ["seal"] = checker.Entries - checker.LateEntries,
            ["late"] = checker.LateEntries,
        };
    }
}
