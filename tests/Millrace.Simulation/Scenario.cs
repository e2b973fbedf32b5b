using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Imaging.Conversions;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Processes;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation;

/// <summary>
/// Runs one seed of the conversion scenario. The first phase injects faults and checks that no invariant is violated.
/// The second phase has no faults and checks that all work finishes.
/// </summary>
internal sealed class Scenario : IDisposable
{
    private const int RequestsMax = 30;
    private const int FaultsMax = 7;
    private const int KeyChanges = 6;
    private const long EventsMax = 400_000;
    private static readonly TimeSpan WarmUpDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FaultDuration = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan RecoveryDuration = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan HealthyDuration = TimeSpan.FromSeconds(20);

    // A job that loses both its worker and its ticket waits until its claim is 11 minutes old.
    private static readonly TimeSpan EndsWithin = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private readonly Region _region;
    private readonly Traffic _traffic;
    private readonly Timeline _line;
    private readonly bool _losesQueue;

    private Scenario(int seed, PlantedBug bug, SimTrace? trace)
    {
        _line = new Timeline(seed) { Trace = trace };

        // The other seeds run without the recovery, which would hide a bug that loses tickets.
        _losesQueue = _line.Hits(0.5);
        var setup = new RegionSetup { RecoversJobs = _losesQueue && bug != PlantedBug.LostJobsIgnored };
        _region = new Region(_line, bug, setup);
        _traffic = new Traffic(_region);
    }

    /// <summary>Runs a seed.</summary>
    /// <param name="bug">The bug to plant.</param>
    /// <param name="trace">The trace to write, or null for none.</param>
    public static SeedResult Run(int seed, PlantedBug bug, SimTrace? trace)
    {
        var outside = SynchronizationContext.Current;
        try
        {
            var scenario = new Scenario(seed, bug, trace);
            using (scenario) return scenario.Run(seed);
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
        _traffic.CreateAccounts();
        foreach (var edge in _region.Edges) edge.Start();
        foreach (var worker in _region.Workers) worker.Start();
        Plan();
        RunUntil(WarmUpDuration + FaultDuration);
        _line.Trace?.Write(_line.Now, "FAULTS", "stopped");
        _region.Clear();
        RunUntil(WarmUpDuration + FaultDuration + RecoveryDuration);
        Settle();
        RunUntil(WarmUpDuration + FaultDuration + RecoveryDuration + HealthyDuration);
        RunToTheEnd();
        if (_region.Broker.LostTickets > 0) _traffic.Outcomes["lost ticket"] = _region.Broker.LostTickets;
        if (_line.HasCrossThreadCall)
            _region.Checker.ReportViolation("thread", "code escaped from its context to the thread pool");
        return new SeedResult(
            seed, _region.Checker.First, _line.Events, _line.EventHash, _line.Now, _traffic.Outcomes, _line.Trace);
    }

    private void Plan()
    {
        var nemesis = new Nemesis(_region, _traffic);
        for (var request = _line.Chance.Next(8, RequestsMax); request > 0; request--)
        {
            ScheduleInFaultPhase(
                _traffic.SendAny);
        }
        for (var fault = _line.Chance.Next(FaultsMax); fault > 0; fault--) ScheduleInFaultPhase(nemesis.InjectFault);
        if (_losesQueue) ScheduleInFaultPhase(() => _region.Broker.LoseJobs(_line.Between(0, 4000)));
        for (var change = _line.Chance.Next(KeyChanges); change > 0; change--)
        {
            ScheduleInFaultPhase(
                _traffic.ChangeKeys);
        }
    }

    // All processes have recovered, so any later service failure is a violation.
    private void Settle()
    {
        _line.Trace?.Write(_line.Now, "FAULTS", "recovery is complete");
        _region.Settle();
        for (var request = 0; request < 4; request++)
        {
            ScheduleInHealthyPhase(
                () => _traffic.SendValid(SimImageKind.Harmless, false));
        }
        ScheduleInHealthyPhase(() => _traffic.SendValid(SimImageKind.Harmless, true));
        var kind = _line.Hits(0.6) ? SimImageKind.Crashes
            : _line.Hits(0.5) ? SimImageKind.KillsWorker
            : _line.Hits(0.5) ? SimImageKind.Spins : SimImageKind.Hangs;
        if (_line.Hits(0.15))
            ScheduleInHealthyPhase(() => _traffic.SendPoisonSequentially(SimImageKind.KillsWorkerByTurns));
        else if (_line.Hits(0.5)) ScheduleInHealthyPhase(() => _traffic.SendPoisonConcurrently(kind));
        else ScheduleInHealthyPhase(() => _traffic.SendPoisonSequentially(kind));
        ScheduleInHealthyPhase(_traffic.SendBlamedAgain);
        if (_line.Hits(0.3)) ScheduleInHealthyPhase(_traffic.Flood);
        ScheduleInHealthyPhase(_traffic.ChangeKeys);
    }

    private void ScheduleInFaultPhase(Action act) =>
        _line.After(_line.Between(0, FaultDuration.TotalMilliseconds), null, act);

    private void ScheduleInHealthyPhase(Action act) =>
        _line.After(_line.Between(0, HealthyDuration.TotalMilliseconds / 2), null, act);

    private void RunUntil(TimeSpan time)
    {
        while (_region.Checker.First is null && _line.Events < EventsMax && _line.Step(time))
        {
            // Each call to Step runs one event.
        }
    }

    private void RunToTheEnd()
    {
        var last = _line.Now + EndsWithin;
        while (_region.Checker.First is null && DescribePendingWork() is not null && _line.Now < last
            && _line.Events < EventsMax)
        {
            RunUntil(_line.Now + CheckInterval);
        }
        if (_region.Checker.First is not null) return;
        if (DescribePendingWork() is { } left)
            _region.Checker.ReportViolation("end", $"unfinished after {EndsWithin}: {left}");
        else if (_line.Events >= EventsMax)
            _region.Checker.ReportViolation("end", $"reached the limit of {EventsMax} events");
        else CheckFinalState();
    }

    private string? DescribePendingWork()
    {
        if (_traffic.Open > 0) return $"{_traffic.Open} requests in flight";
        if (_traffic.PendingSequences > 0) return $"{_traffic.PendingSequences} images with copies left to send";
        if (_region.Broker.Depth > 0) return $"{_region.Broker.Depth} tickets";
        if (FindUnfinishedJob() is { } job) return $"job {job:N} without an outcome";
        return _region.Edges.Select(DescribePendingWork).Concat(_region.Workers.Select(DescribePendingWork))
            .FirstOrDefault(left => left is not null);
    }

    private string? DescribePendingWork(EdgeHost edge)
    {
        if (edge.Current is not { } now) return "an edge is down";
        if (now.Parts.Dispatcher.Count is > 0 and var open) return $"{open} open conversions at {now.Process.Name}";
        var (ours, theirs) = (now.Parts.Known.Table?.Digest, _region.Management.Digest);
        return ours == theirs ? null : $"the identity table of {now.Process.Name} is {ours}, expected {theirs}";
    }

    private static string? DescribePendingWork(WorkerHost worker)
    {
        if (worker.Current is not { } now) return "a worker is down";
        return now.Health.InFlight > 0 ? $"{now.Health.InFlight} leases at {now.Process.Name}" : null;
    }

    private Guid? FindUnfinishedJob()
    {
        foreach (var (id, request) in _traffic.Accepted)
        {
            if (_region.Bucket.Read(JobKeys.Outcome(request.Tenant, id)) is null) return id;
        }
        return null;
    }

    private void CheckFinalState()
    {
        foreach (var (id, request) in _traffic.Accepted) CheckJob(id, request);
        foreach (var edge in _region.Edges)
        {
            var (now, state) = (edge.Current!, edge.Current!.Parts.Gate.State);
            if (state.InFlight != now.HeldSlots || state.BytesHeld != 0)
            {
                _region.Checker.ReportViolation(
                    "slot", $"{now.Process.Name} counts {state.InFlight}, expected {now.HeldSlots}");
            }
            if (now.Parts.Sight.Waiting != 0)
            {
                _region.Checker.ReportViolation(
                    "end", $"{now.Process.Name} has {now.Parts.Sight.Waiting} requests at its gate");
            }
            _region.Acquittals.CheckFinalState(now.Process.Name, now.Parts.Ledger.CountStrikes);
        }
    }

    private void CheckJob(Guid id, SimRequest request)
    {
        var reading = JobSerializer.ReadOutcome(_region.Bucket.Read(JobKeys.Outcome(request.Tenant, id))!);
        if (reading.Value is not { } outcome)
        {
            _region.Checker.ReportViolation("outcome", $"the outcome of job {id:N} is unreadable: {reading.Error}");
            return;
        }
        foreach (var transform in outcome.Transforms)
        {
            if (transform.Result is { } result)
            {
                CheckResult(id, request, result.Key);
            }
            else if (request.Picture.Kind == SimImageKind.Harmless
                && (transform.Failure!.Failure.Kind() != FailureKind.Service || !_region.IsBlamed(request.Picture)))
            {
                _region.Checker.ReportViolation(
                    "bystander", $"job {id:N} has a harmless image but failed: {transform.Failure}");
            }
        }
    }

    private void CheckResult(Guid id, SimRequest request, ObjectKey key)
    {
        var made = _region.Bucket.Read(key);
        if (made is null || !made.AsSpan().SequenceEqual(request.Picture.ExpectedResult))
        {
            _region.Checker.ReportViolation(
                "result", $"job {id:N} has {(made is null ? "no" : "a wrong")} result at {key}");
        }
    }
}

/// <summary>The result of one seed.</summary>
/// <param name="Broken">The first violation, or null if there is none.</param>
/// <param name="Events">The number of events.</param>
/// <param name="Print">A hash of all events.</param>
/// <param name="Took">The virtual time that elapsed.</param>
/// <param name="Words">The counts of response outcomes, usage records and seals.</param>
/// <param name="Trace">The trace, or null if tracing was off.</param>
internal sealed record SeedResult(
    int Seed, Violation? Broken, long Events, ulong Print, TimeSpan Took, IReadOnlyDictionary<string, int> Words,
    SimTrace? Trace);
