using Millrace.Simulation.Bugs;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// A simulated region for usage: recorders, an object store and a ledger.
/// </summary>
internal sealed class UsageRegion : MeterOwner
{
    /// <param name="name">The region's name, which is also the prefix of its process names.</param>
    public UsageRegion(UsageWorld world, string name, int recorders)
    {
        (World, Name) = (world, name);
        Bucket = new SimBucket(Line, world.Checker, Bug);
        Ledger = new SimUsageRows(Line, Faults, world.Checker, Bug);
        Recorders = [.. Enumerable.Range(0, recorders).Select(number => new RecorderHost(this, number))];
    }

    public UsageWorld World { get; }

    public string Name { get; }

    public Timeline Line => World.Line;

    public PlantedBug Bug => World.Bug;

    public FaultModel Faults => World.Faults;

    public SimNetwork Network => World.Network;

    /// <summary>Whether billing cannot reach the region's stores. The region's own processes still can.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Whether the region has been destroyed, including its stores.</summary>
    public bool IsLost { get; private set; }

    public SimBucket Bucket { get; }

    public SimUsageRows Ledger { get; }

    public IReadOnlyList<RecorderHost> Recorders { get; }

    /// <summary>Ends all outages, unless the region is lost.</summary>
    public void Clear() => (Bucket.IsDown, Ledger.IsDown, IsCutOff) = (false, false, false);

    /// <summary>Destroys the region permanently.</summary>
    public void Lose()
    {
        Line.Trace?.Write(Line.Now, "NEMESIS", $"region {Name} is lost");
        IsLost = true;
        foreach (var recorder in Recorders) recorder.Kill();
    }

    /// <summary>Returns a random time for which a crashed machine stays down.</summary>
    public TimeSpan Downtime() => Faults.IsStopped || Line.Hits(0.5)
        ? Line.Between(500, 5_000)
        : Line.Between(60_000, 4_000_000);

    /// <summary>Creates a process with a random clock skew.</summary>
    public SimProcess NewProcess(string name)
    {
        var skew = Line.Between(-20_000, 20_000);
        return new SimProcess(Line, $"{Name}/{name}", skew)
        {
            OnUnexpectedException = fault => World.Checker.ReportException(name, fault),
            MayCrash = true
        };
    }
}
