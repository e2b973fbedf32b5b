using System.Diagnostics.Metrics;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// A simulated region for usage: recorders, sealers, an object store and a ledger on a timeline that spans hours.
/// </summary>
internal sealed class UsageRegion : IMeterFactory
{
    private const int RecorderCount = 2;
    private const int SealerCount = 2;
    private const double CrashProbabilityMax = 0.06;
    private readonly List<Meter> _meters = [];

    public UsageRegion(Timeline line, PlantedBug bug)
    {
        (Line, Bug) = (line, bug);
        Checker = new InvariantChecker(line);
        Faults = new FaultModel(line, CrashProbabilityMax);
        Network = new SimNetwork(line, Faults);
        Bucket = new SimBucket(line, Checker, bug);
        Ledger = new SimUsageRows(line, Faults, Checker, bug);
        Seals = new SealChecker(Checker, Bucket, Ledger);
        Recorders = [.. Enumerable.Range(0, RecorderCount).Select(number => new RecorderHost(this, number))];
        Sealers = [.. Enumerable.Range(0, SealerCount).Select(number => new SealerHost(this, number))];
    }

    public Timeline Line { get; }

    public PlantedBug Bug { get; }

    public InvariantChecker Checker { get; }

    public FaultModel Faults { get; }

    public SimNetwork Network { get; }

    public SimBucket Bucket { get; }

    public SimUsageRows Ledger { get; }

    public SealChecker Seals { get; }

    public IReadOnlyList<RecorderHost> Recorders { get; }

    public IReadOnlyList<SealerHost> Sealers { get; }

    /// <summary>Stops fault injection and ends all outages.</summary>
    public void Clear()
    {
        Faults.Clear();
        (Bucket.IsDown, Ledger.IsDown) = (false, false);
    }

    /// <summary>Returns a random time for which a crashed machine stays down.</summary>
    public TimeSpan Downtime() => Faults.IsStopped || Line.Hits(0.5)
        ? Line.Between(500, 5_000)
        : Line.Between(60_000, 4_000_000);

    /// <summary>Creates a process with a random clock skew.</summary>
    public SimProcess NewProcess(string name)
    {
        var skew = Line.Between(-20_000, 20_000);
        return new SimProcess(Line, name, skew)
        {
            OnUnexpectedException = fault => Checker.ReportException(name, fault),
            MayCrash = true
        };
    }

    /// <summary>Runs a disk write. The process may crash before or after the write.</summary>
    public void Effect(SimProcess process, string what, Action act)
    {
        if (Faults.Crashes(process, $"before {what}")) throw new SimCrashException();
        process.Log($"{what}");
        act();
        if (Faults.Crashes(process, $"after {what}")) throw new SimCrashException();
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
