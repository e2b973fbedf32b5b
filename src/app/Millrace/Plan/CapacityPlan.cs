namespace Millrace.Plan;

/// <summary>
/// The capacity that a region needs for its peak load, and the load at which each component saturates.
/// </summary>
/// <param name="Parts">One entry per server type or store.</param>
/// <param name="KeptBytes">
/// Bytes of job source images and results stored per day. By default, they are retained for one day.
/// </param>
/// <param name="RecordBytes">Bytes of usage records stored per day for billing.</param>
internal sealed record CapacityPlan(IReadOnlyList<PlanPart> Parts, double KeptBytes, double RecordBytes)
{
    private const double SecondsPerDay = 86_400;

    /// <summary>Minimum number of queue nodes. Each message must be replicated to a majority of the nodes.</summary>
    private const int QueueNodesMin = 3;

    /// <summary>
    /// Number of objects stored per job: the source image, the job record, the worker's claim, the result image and the
    /// final status.
    /// </summary>
    private const int ObjectsPerJob = 5;

    /// <summary>Interval at which each edge reports each tenant's usage to the ledger, in seconds.</summary>
    private const double SecondsPerBatch = 10;

    /// <summary>Measured size of a usage record in Parquet, in bytes.</summary>
    private const double BytesPerRecord = 24.5;

    /// <summary>The component that saturates first as the request rate grows.</summary>
    public PlanPart Bottleneck => Parts.MinBy(part => part.HoldsTo)!;

    public static CapacityPlan Compute(PlanFigures figures)
    {
        var (source, both) = (figures.ImageKb, figures.ImageKb + figures.ResultKb);
        // An edge receives and forwards both the source and the result.
        var edges = PlanServers("API servers", figures, figures.EdgeMs, both);
        var workers = PlanServers(
            "workers", figures, figures.WorkerMs + figures.KernelMs, Math.Max(source, figures.ResultKb));
        // Queue messages contain no image data, so their network traffic is ignored.
        var queue = PlanServers("queue nodes", figures, figures.QueueMs, kilobytes: 0, QueueNodesMin);
        var jobs = figures.Rps * figures.JobsPercent / 100;
        return new CapacityPlan(
            [edges, workers, queue, PlanLedger(figures, edges.Servers), PlanStore(figures, jobs)],
            jobs * both * 1000 * SecondsPerDay, figures.Rps * BytesPerRecord * SecondsPerDay);
    }

    private static PlanPart PlanServers(
        string name, PlanFigures figures, double milliseconds, double kilobytes, int serversMin = 1)
    {
        PlanNeed[] needs =
        [
            new("cores", figures.Rps * milliseconds / 1000, figures.Cores),
            new("Gbit/s", figures.Rps * kilobytes * 8 / 1_000_000, figures.Gbit),
        ];
        var busy = needs.Max(need => need.Amount / (need.Capacity * figures.BusyPercent / 100));
        // Add one spare server. The epsilon keeps floating-point error from rounding a whole number up.
        var servers = Math.Max((int)Math.Ceiling(busy - 1e-9) + 1, serversMin);
        var limit = needs.MaxBy(need => need.Amount / need.Capacity)!;
        return new PlanPart(name, needs, limit.Unit, figures.Rps * (servers - 1) * limit.Capacity / limit.Amount)
        {
            Servers = servers,
        };
    }

    // Each job writes one row. A tenant's other requests are combined into one row per batch.
    private static PlanPart PlanLedger(PlanFigures figures, int edges)
    {
        var jobs = figures.JobsPercent / 100;
        var batched = figures.Tenants * edges / SecondsPerBatch;
        var rows = (figures.Rps * jobs) + Math.Min(figures.Rps * (1 - jobs), batched);
        var holdsTo = figures.LedgerRows * (1 - jobs) <= batched
            ? figures.LedgerRows
            : jobs == 0 ? double.PositiveInfinity : (figures.LedgerRows - batched) / jobs;
        return new PlanPart("usage ledger", [new("rows/s", rows, figures.LedgerRows)], "rows/s", holdsTo);
    }

    private static PlanPart PlanStore(PlanFigures figures, double jobs)
    {
        var puts = jobs * ObjectsPerJob;
        return new PlanPart(
            "object store", [new("puts/s", puts, figures.StorePuts)], "puts/s",
            puts == 0 || figures.StorePuts == 0 ? double.PositiveInfinity : figures.Rps * figures.StorePuts / puts);
    }
}

/// <summary>A server type or a store in a capacity plan.</summary>
/// <param name="Needs">The resources used at peak load, across all servers.</param>
/// <param name="Limit">The unit of the resource that saturates first.</param>
/// <param name="HoldsTo">
/// The requests per second at which that resource saturates with one server down, or infinity if it never does.
/// </param>
internal sealed record PlanPart(string Name, IReadOnlyList<PlanNeed> Needs, string Limit, double HoldsTo)
{
    /// <summary>The number of servers, including one spare. 0 for a store.</summary>
    public int Servers { get; init; }
}

/// <summary>The demand for one resource at peak load.</summary>
/// <param name="Capacity">The capacity of one server or of the store, or 0 if it is unknown.</param>
internal sealed record PlanNeed(string Unit, double Amount, double Capacity);
