using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Clockwork;
using Millrace.Simulation.Judging;
using Millrace.Simulation.Ports;
using Millrace.Simulation.Processes;

namespace Millrace.Simulation;

/// <summary>
/// Runs one seed of the conversion scenario. The first phase injects faults and checks that no invariant is violated.
/// The second phase has no faults and checks that all work finishes.
/// </summary>
internal sealed class Scenario : IDisposable
{
    private const int RequestsMax = 30;
    private const int HarmsMax = 7;
    private const int KeyChanges = 6;
    private const long EventsMax = 400_000;
    private static readonly TimeSpan Warm = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Rough = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Fair = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan EndsWithin = TimeSpan.FromMinutes(12);
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(5);

    private readonly Region _region;
    private readonly Traffic _traffic;
    private readonly Timeline _line;

    private Scenario(int seed, PlantedBug bug, SimTrace? trace)
    {
        _line = new Timeline(seed) { Trace = trace };
        _region = new Region(_line, bug);
        _traffic = new Traffic(_region);
    }

    /// <summary>Runs a seed.</summary>
    /// <param name="bug">The bug to plant.</param>
    /// <param name="trace">The trace to write, or null for none.</param>
    public static Verdict Run(int seed, PlantedBug bug, SimTrace? trace)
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

    private Verdict Run(int seed)
    {
        _traffic.Found();
        foreach (var edge in _region.Edges) edge.Start();
        foreach (var worker in _region.Workers) worker.Start();
        Plan();
        RunUntil(Warm + Rough);
        _line.Trace?.Say(_line.Now, "FAULTS", "stopped");
        _region.Clear();
        RunUntil(Warm + Rough + Settling);
        Settle();
        RunUntil(Warm + Rough + Settling + Fair);
        RunToTheEnd();
        if (_line.IsTorn) _region.Judge.Broken("thread", "code escaped from its context to the thread pool");
        return new Verdict(
            seed, _region.Judge.First, _line.Events, _line.Print, _line.Now, _traffic.Words, _line.Trace);
    }

    private void Plan()
    {
        var nemesis = new Nemesis(_region, _traffic);
        for (var request = _line.Chance.Next(8, RequestsMax); request > 0; request--) InRough(_traffic.SendAny);
        for (var fault = _line.Chance.Next(HarmsMax); fault > 0; fault--) InRough(nemesis.Strike);
        for (var change = _line.Chance.Next(KeyChanges); change > 0; change--) InRough(_traffic.ChangeKeys);
    }

    // All processes have recovered, so any later service failure is a violation.
    private void Settle()
    {
        _line.Trace?.Say(_line.Now, "FAULTS", "recovery is complete");
        _region.Settle();
        for (var request = 0; request < 4; request++) InFair(() => _traffic.SendSure(PictureKind.Harmless, false));
        InFair(() => _traffic.SendSure(PictureKind.Harmless, true));
        var kind = _line.Hits(0.6) ? PictureKind.Crashes
            : _line.Hits(0.5) ? PictureKind.Hangs : PictureKind.KillsWorker;
        if (_line.Hits(0.15)) InFair(() => _traffic.SendPillsInTurn(PictureKind.KillsWorkerByTurns));
        else if (_line.Hits(0.5)) InFair(() => _traffic.SendPillsAtOnce(kind));
        else InFair(() => _traffic.SendPillsInTurn(kind));
        InFair(_traffic.SendBlamedAgain);
        if (_line.Hits(0.3)) InFair(_traffic.Flood);
        InFair(_traffic.ChangeKeys);
    }

    private void InRough(Action act) => _line.After(_line.Between(0, Rough.TotalMilliseconds), null, act);

    private void InFair(Action act) => _line.After(_line.Between(0, Fair.TotalMilliseconds / 2), null, act);

    private void RunUntil(TimeSpan time)
    {
        while (_region.Judge.First is null && _line.Events < EventsMax && _line.Step(time))
        {
            // Each call to Step runs one event.
        }
    }

    private void RunToTheEnd()
    {
        var last = _line.Now + EndsWithin;
        while (_region.Judge.First is null && Unended() is not null && _line.Now < last && _line.Events < EventsMax)
            RunUntil(_line.Now + Look);
        if (_region.Judge.First is not null) return;
        if (Unended() is { } left) _region.Judge.Broken("end", $"unfinished after {EndsWithin}: {left}");
        else if (_line.Events >= EventsMax) _region.Judge.Broken("end", $"reached the limit of {EventsMax} events");
        else JudgeEnd();
    }

    private string? Unended()
    {
        if (_traffic.Open > 0) return $"{_traffic.Open} requests in flight";
        if (_traffic.Turns > 0) return $"{_traffic.Turns} images with copies left to send";
        if (_region.Broker.Depth > 0) return $"{_region.Broker.Depth} tickets";
        if (Unfinished() is { } job) return $"job {job:N} without an outcome";
        return _region.Edges.Select(Unended).Concat(_region.Workers.Select(Unended))
            .FirstOrDefault(left => left is not null);
    }

    private string? Unended(EdgeHost edge)
    {
        if (edge.Now is not { } now) return "an edge is down";
        if (now.Parts.Dispatcher.Count is > 0 and var open) return $"{open} open conversions at {now.Process.Name}";
        var (ours, theirs) = (now.Parts.Known.Table?.Digest, _region.Management.Digest);
        return ours == theirs ? null : $"the identity table of {now.Process.Name} is {ours}, expected {theirs}";
    }

    private static string? Unended(WorkerHost worker)
    {
        if (worker.Now is not { } now) return "a worker is down";
        return now.Health.InFlight > 0 ? $"{now.Health.InFlight} leases at {now.Process.Name}" : null;
    }

    private Guid? Unfinished()
    {
        foreach (var (id, request) in _traffic.Accepted)
        {
            if (_region.Bucket.Read(JobKeys.Outcome(request.Tenant, id)) is null) return id;
        }
        return null;
    }

    private void JudgeEnd()
    {
        foreach (var (id, request) in _traffic.Accepted) JudgeJob(id, request);
        foreach (var edge in _region.Edges)
        {
            var (now, state) = (edge.Now!, edge.Now!.Parts.Gate.State);
            if (state.InFlight != now.Places || state.BytesHeld != 0)
                _region.Judge.Broken("slot", $"{now.Process.Name} counts {state.InFlight}, expected {now.Places}");
            if (now.Parts.Sight.Waiting != 0)
                _region.Judge.Broken("end", $"{now.Process.Name} has {now.Parts.Sight.Waiting} requests at its gate");
            _region.Acquittals.JudgeEnd(now.Process.Name, now.Parts.Ledger.StrikesOf);
        }
    }

    private void JudgeJob(Guid id, SimRequest request)
    {
        var reading = JobSerializer.ReadOutcome(_region.Bucket.Read(JobKeys.Outcome(request.Tenant, id))!);
        if (reading.Value is not { } outcome)
        {
            _region.Judge.Broken("outcome", $"the outcome of job {id:N} is unreadable: {reading.Reason}");
            return;
        }
        foreach (var transform in outcome.Transforms)
        {
            if (transform.Result is { } result) JudgeResult(id, request, result.Key);
            else if (request.Picture.Kind == PictureKind.Harmless && !_region.IsBlamed(request.Picture))
                _region.Judge.Broken("bystander", $"job {id:N} has a harmless image but failed: {transform.Failure}");
        }
    }

    private void JudgeResult(Guid id, SimRequest request, ObjectKey key)
    {
        var made = _region.Bucket.Read(key);
        if (made is null || !made.AsSpan().SequenceEqual(request.Picture.Made))
            _region.Judge.Broken("result", $"job {id:N} has {(made is null ? "no" : "a wrong")} result at {key}");
    }
}

/// <summary>The result of one seed.</summary>
/// <param name="Broken">The first violation, or null if there is none.</param>
/// <param name="Events">The number of events.</param>
/// <param name="Print">A hash of all events.</param>
/// <param name="Took">The virtual time that elapsed.</param>
/// <param name="Words">The counts of response outcomes, usage records and seals.</param>
/// <param name="Trace">The trace, or null if tracing was off.</param>
internal sealed record Verdict(
    int Seed, Violation? Broken, long Events, ulong Print, TimeSpan Took, IReadOnlyDictionary<string, int> Words,
    SimTrace? Trace);
