using Millrace.Core.Cells;
using Millrace.Queue.Rabbit;

namespace Millrace.Plan;

/// <summary>
/// The capacity that a region needs for its peak load, and the load at which each component saturates.
/// </summary>
/// <param name="Parts">One entry per server type or store.</param>
/// <param name="SingleServer">The same load on one <c>millrace serve</c> process.</param>
/// <param name="KeptBytes">
/// Bytes of job source images and results stored per day. By default, they are retained for one day.
/// </param>
/// <param name="RecordBytes">Bytes of usage records stored per day for billing.</param>
internal sealed record CapacityPlan(
    IReadOnlyList<PlanPart> Parts, PlanPart SingleServer, double KeptBytes, double RecordBytes)
{
    private const double SecondsPerDay = 86_400;

    /// <summary>Number of replicas of each queue, and therefore the minimum number of queue nodes.</summary>
    private const int QueueReplicas = 3;

    /// <summary>Interval at which each edge reports each tenant's usage to the ledger, in seconds.</summary>
    private const double SecondsPerBatch = 10;

    /// <summary>Number of tenants with hits in one batch from which an edge reports hits only once a minute.</summary>
    private const double DeferralTenants = 1_000;

    private const double SecondsPerDeferredBatch = 60;

    /// <summary>Measured size of a usage record in Parquet, in bytes.</summary>
    private const double BytesPerRecord = 25.8;

    /// <summary>CPU time of a single server per conversion, excluding its kernels, in ms.</summary>
    private const double SingleServerMs = 2.2;

    /// <summary>Measured objects per second that a single server's file store writes.</summary>
    private const double FileStorePuts = 640;

    /// <summary>Whether a single server can carry the load within the load target.</summary>
    public bool IsOneServerEnough { get; private init; }

    /// <summary>The number of queue cells in the plan.</summary>
    public int Cells { get; private init; }

    /// <summary>The number of queue cells that meets the load target.</summary>
    public int CellsNeeded { get; private init; }

    /// <summary>The component that saturates first as the request rate grows.</summary>
    public PlanPart Bottleneck => Parts.MinBy(part => part.HoldsTo)!;

    public static CapacityPlan Compute(PlanFigures figures)
    {
        var load = new Workload(figures);
        var workers = PlanServers(
            "workers", figures, figures.Workers,
            [load.GetCores(figures.WorkerMs + figures.KernelMs), load.WorkerNetwork, load.Kernels, load.WorkerSerial]);
        var edges = PlanEdges(figures, load, workers.Servers * load.Kernels.Capacity);
        // Queue messages contain no image data, so their network traffic is ignored.
        var queue = PlanServers(
            "queue nodes", figures, given: 0, [load.GetCores(figures.QueueMs), new("Gbit/s", 0, figures.Gbit)],
            QueueReplicas);
        var store = PlanPart.Create("object store", figures.Rps, new PlanNeed("puts/s", load.Puts, figures.StorePuts));

        // A queue's leader handles messages one at a time, so more cores or nodes do not make a cell faster. The model
        // assumes that all of one replica's work for a message is sequential.
        var leaders = load.GetCores(figures.QueueMs / QueueReplicas).Amount;
        var cellsNeeded = Math.Min(CountNeeded(leaders, figures), CellSelector.CellsMax);
        var cells = figures.Cells > 0 ? (int)figures.Cells : Math.Max(cellsNeeded, new RabbitQueueOptions().Cells);
        var leaderPart = PlanPart.Create("queue cells", figures.Rps, new PlanNeed("busy leaders", leaders, cells));

        var single = PlanSingleServer(figures, load);
        return new CapacityPlan(
            [edges, workers, queue, PlanLedger(figures, load, edges.Servers), store, leaderPart], single,
            load.Jobs * (figures.ImageKb + figures.ResultKb) * 1000 * SecondsPerDay,
            figures.Rps * BytesPerRecord * SecondsPerDay)
        {
            IsOneServerEnough = CountNeeded(figures.Rps / single.HoldsTo, figures) == 1,
            Cells = cells,
            CellsNeeded = cellsNeeded,
        };
    }

    // An edge's admission limit depends on the number of edges, so that number is first estimated from memory alone.
    private static PlanPart PlanEdges(PlanFigures figures, Workload load, double kernels)
    {
        var estimate = PlanWith(load.GetInFlight(kernels: null, edges: 1));
        return PlanWith(load.GetInFlight(kernels, estimate.Servers));

        PlanPart PlanWith(PlanNeed inFlight) => PlanServers(
            "API servers", figures, figures.Edges,
            [load.GetCoresWithHits(figures.EdgeMs), load.EdgeNetwork, inFlight, load.EdgeSerial]);
    }

    private static PlanPart PlanServers(
        string name, PlanFigures figures, double given, PlanNeed[] needs, int serversMin = 1)
    {
        var one = PlanPart.Create(name, figures.Rps, needs);
        // Add one spare server.
        var needed = Math.Max(CountNeeded(figures.Rps / one.HoldsTo, figures) + 1, serversMin);
        var servers = given > 0 ? (int)given : needed;
        return one with
        {
            Servers = servers,
            ServersNeeded = needed,
            HoldsTo = servers == 1 ? 0 : one.HoldsTo * (servers - 1),
            HoldsToAllUp = one.HoldsTo * servers,
        };
    }

    // The epsilon keeps floating-point error from rounding a whole number up.
    private static int CountNeeded(double load, PlanFigures figures) =>
        (int)Math.Clamp(Math.Ceiling((load * 100 / figures.BusyPercent) - 1e-9), 1, int.MaxValue - 1);

    private static PlanPart PlanSingleServer(PlanFigures figures, Workload load) => PlanPart.Create(
        "single server", figures.Rps, load.GetCoresWithHits(SingleServerMs + figures.KernelMs), load.EdgeNetwork,
        load.GetInFlight(load.Kernels.Capacity, edges: 1), load.Kernels, new("puts/s", load.Puts, FileStorePuts),
        load.SingleServerSerial);

    // Each job writes one row. A tenant's conversions are combined into one row per batch, and so are its hits.
    private static PlanPart PlanLedger(PlanFigures figures, Workload load, int edges)
    {
        var conversionsMax = figures.Tenants * edges / SecondsPerBatch;
        var hitsMax = edges * Math.Max(
            Math.Min(figures.Tenants, DeferralTenants) / SecondsPerBatch, figures.Tenants / SecondsPerDeferredBatch);
        var (conversions, hits) = (load.Conversions - load.Jobs, load.Hits);

        // Each kind either grows with the load or has reached its maximum, and the lowest of these sums applies.
        (double Growing, double Fixed)[] sums =
        [
            (load.Jobs + conversions + hits, 0), (load.Jobs + hits, conversionsMax),
            (load.Jobs + conversions, hitsMax), (load.Jobs, conversionsMax + hitsMax),
        ];
        var rows = sums.Min(sum => sum.Growing + sum.Fixed);
        var holdsTo = sums.Where(sum => sum.Fixed < figures.LedgerRows)
            .Max(sum => figures.Rps * (figures.LedgerRows - sum.Fixed) / sum.Growing);
        return new PlanPart("usage ledger", [new("rows/s", rows, figures.LedgerRows)], "rows/s", holdsTo);
    }
}
