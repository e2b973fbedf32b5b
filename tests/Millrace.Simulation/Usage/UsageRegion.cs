using System.Diagnostics.Metrics;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Clockwork;
using Millrace.Simulation.Judging;
using Millrace.Simulation.Ports;

namespace Millrace.Simulation.Usage;

/// <summary>
/// A simulated region for usage: recorders, sealers, an object store and a ledger on a timeline that spans hours.
/// </summary>
internal sealed class UsageRegion : IMeterFactory
{
    private const int RecorderCount = 2;
    private const int SealerCount = 2;
    private const double CrashMost = 0.06;
    private readonly List<Meter> _meters = [];

    public UsageRegion(Timeline line, PlantedBug bug)
    {
        (Line, Bug) = (line, bug);
        Verdict = new Judge(line);
        Weather = new Weather(line, CrashMost);
        Wire = new Wire(line, Weather);
        Bucket = new SimBucket(line, Verdict, bug);
        Ledger = new SimUsageRows(line, Weather, Verdict, bug);
        Judge = new SealJudge(Verdict, Bucket, Ledger);
        Recorders = [.. Enumerable.Range(0, RecorderCount).Select(number => new RecorderHost(this, number))];
        Sealers = [.. Enumerable.Range(0, SealerCount).Select(number => new SealerHost(this, number))];
    }

    public Timeline Line { get; }

    public PlantedBug Bug { get; }

    public Judge Verdict { get; }

    public Weather Weather { get; }

    public Wire Wire { get; }

    public SimBucket Bucket { get; }

    public SimUsageRows Ledger { get; }

    public SealJudge Judge { get; }

    public IReadOnlyList<RecorderHost> Recorders { get; }

    public IReadOnlyList<SealerHost> Sealers { get; }

    /// <summary>Stops fault injection and ends all outages.</summary>
    public void Clear()
    {
        Weather.Clear();
        (Bucket.IsAway, Ledger.IsAway) = (false, false);
    }

    /// <summary>Returns a random time for which a crashed machine stays down.</summary>
    public TimeSpan Downtime() => Weather.IsFair || Line.Hits(0.5)
        ? Line.Between(500, 5_000)
        : Line.Between(60_000, 4_000_000);

    /// <summary>Creates a process with a random clock skew.</summary>
    public SimProcess NewProcess(string name)
    {
        var skew = Line.Between(-20_000, 20_000);
        return new SimProcess(Line, name, skew) { Bug = fault => Verdict.Bug(name, fault), MayCrash = true };
    }

    /// <summary>Runs a disk write. The process may crash before or after the write.</summary>
    public void Effect(SimProcess process, string what, Action act)
    {
        if (Weather.Crashes(process, $"before {what}")) throw new SimDeathException();
        process.Say($"{what}");
        act();
        if (Weather.Crashes(process, $"after {what}")) throw new SimDeathException();
    }

    /// <inheritdoc/>
    public Meter Create(MeterOptions options)
    {
        _meters.Add(new Meter(options.Name));
        return _meters[^1];
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var meter in _meters) meter.Dispose();
    }
}
