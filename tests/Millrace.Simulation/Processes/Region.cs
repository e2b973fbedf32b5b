using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Processes;

/// <summary>
/// A simulated region: edges, workers, a broker, an object store and the management service on one timeline.
/// </summary>
internal sealed class Region : MeterOwner
{
    public const int EdgeCount = 3;

    private readonly Dictionary<SimImage, HashSet<SimProcess>> _started = [];
    private readonly HashSet<(Guid Ticket, SimProcess Worker)> _begun = [];

    public Region(Timeline line, PlantedBug bug, RegionSetup? setup = null)
    {
        Setup = setup ?? new RegionSetup();
        (Line, Bug, Checker) = (line, bug, new InvariantChecker(line));
        Faults = new FaultModel(line);
        Network = new SimNetwork(line, Faults);
        Poison = new PoisonChecker(Checker, line, Faults, EdgeCount, Setup.Kernels);
        Order = new OrderChecker(Checker);
        Usage = new UsageChecker(Checker);
        Broker = new SimBroker(line, Setup.Cells, Checker, Order, bug);
        Acquittals = new AcquittalChecker(Checker, line, Faults);
        PoisonLog = new SimPoisonLog(Broker.Process, RecordPoisonEvent);
        Bucket = new SimBucket(line, Checker, bug);
        Management = new SimManagement(line, Checker, bug) { PageEntries = Setup.PageEntries };
        Keys = new KeyChecker(Checker, Management);
        Rates = new RateChecker(Checker, line, Traffic.PerSecond, Traffic.Burst, EdgeCount);
        Edges = [.. Enumerable.Range(0, EdgeCount).Select(number => new EdgeHost(this, number))];
        Workers = [.. Enumerable.Range(0, Setup.Workers).Select(number => new WorkerHost(this, number))];
    }

    public Timeline Line { get; }

    public RegionSetup Setup { get; }

    public PlantedBug Bug { get; }

    public InvariantChecker Checker { get; }

    public FaultModel Faults { get; }

    public SimNetwork Network { get; }

    public PoisonChecker Poison { get; }

    public AcquittalChecker Acquittals { get; }

    public OrderChecker Order { get; }

    public UsageChecker Usage { get; }

    public KeyChecker Keys { get; }

    public RateChecker Rates { get; }

    public SimBroker Broker { get; }

    public SimPoisonLog PoisonLog { get; }

    public SimBucket Bucket { get; }

    public SimManagement Management { get; }

    public SimImageCatalog Images { get; } = new();

    public IReadOnlyList<EdgeHost> Edges { get; }

    public IReadOnlyList<WorkerHost> Workers { get; }

    /// <summary>Maps each request ID or job ID to its image.</summary>
    public Dictionary<Guid, SimImage> Tickets { get; } = [];

    /// <summary>The names of workers that were partitioned from an edge at any time.</summary>
    public HashSet<string> PartitionedWorkers { get; } = [];

    /// <summary>Stops fault injection and ends all outages.</summary>
    public void Clear()
    {
        Faults.Clear();
        (PoisonLog.IsDown, Bucket.IsDown, Management.IsDown) = (false, false, false);
    }

    /// <summary>Marks the end of recovery. Any later service failure is a violation.</summary>
    public void Settle()
    {
        Faults.Settle();
        Rates.Settled();
    }

    /// <summary>Creates a process with a random clock skew.</summary>
    public SimProcess NewProcess(string name)
    {
        var skew = Line.Between(-PoisonChecker.SkewMaxMs, PoisonChecker.SkewMaxMs);
        return new SimProcess(Line, name, skew)
        {
            OnUnexpectedException = fault => Checker.ReportException(name, fault),
            MayCrash = true
        };
    }

    /// <summary>Finds the edge that a ticket names as its source.</summary>
    public EdgeListener? Find(string source) =>
        Edges.Select(edge => edge.Current?.Listener).FirstOrDefault(listener => listener?.Process.Name == source)
        ?? Edges.Select(edge => edge.Last).FirstOrDefault(listener => listener?.Process.Name == source);

    /// <summary>Records that a worker started a ticket's image on a kernel.</summary>
    public void Started(Ticket ticket, SimProcess worker)
    {
        if (!Tickets.TryGetValue(ticket.Id, out var image)) return;
        // Only an image that has been converted before is hedged.
        var isHedged = ticket.Hedge && image.Kind == SimImageKind.KillsWorkerByTurns;
        if (!_begun.Add((ticket.Id, worker)) || isHedged) Poison.RecordDuplicate(image.Hash);
        if (!_started.TryGetValue(image, out var workers)) _started.Add(image, workers = []);
        workers.Add(worker);
    }

    /// <summary>
    /// Returns whether an image may have received a strike through no fault of its own: its kernel was killed
    /// externally, or a worker that had started it was lost.
    /// </summary>
    public bool IsBlamed(SimImage image) => image.Interruptions > 0
        || (_started.TryGetValue(image, out var workers)
            && workers.Any(worker => !worker.IsAlive || PartitionedWorkers.Contains(worker.Name)));

    private void RecordPoisonEvent(PoisonEvent happened)
    {
        Acquittals.RecordEvent(happened);
        Poison.CheckEvent(happened, Images.Find(happened.Subject.ContentHash));
    }
}
