namespace Millrace.Plan;

/// <summary>What a region needs for its peak, and how far that reaches.</summary>
/// <param name="Parts">Each kind of server or store.</param>
/// <param name="KeptBytes">Of durable jobs, sources and results of a day: as long as they are kept by default.</param>
/// <param name="RecordBytes">Of usage records, a day, which are kept for billing.</param>
internal sealed record CapacityPlan(IReadOnlyList<PlanPart> Parts, double KeptBytes, double RecordBytes)
{
    private const double SecondsADay = 86_400;

    /// <summary>Copies of each queue, by a majority of which a ticket is stored.</summary>
    private const int QueueNodesMin = 3;

    /// <summary>Source, record, claim, result and outcome.</summary>
    private const int ObjectsOfAJob = 5;

    /// <summary>Each API server tells the ledger this often what each tenant has used.</summary>
    private const double SecondsABatch = 10;

    /// <summary>Of a usage record in Parquet; see docs/performance.md.</summary>
    private const double BytesARecord = 24.5;

    /// <summary>The part that is full first when there are more and more requests.</summary>
    public PlanPart First => Parts.MinBy(part => part.HoldsTo)!;

    /// <summary>Works it out.</summary>
    public static CapacityPlan Of(PlanFigures figures)
    {
        var (source, both) = (figures.ImageKb, figures.ImageKb + figures.ResultKb);
        // An API server gets both, the result from a worker, and sends both on.
        var edges = Servers("API servers", figures, figures.EdgeMs, both);
        var workers = Servers(
            "workers", figures, figures.WorkerMs + figures.KernelMs, Math.Max(source, figures.ResultKb));
        // A ticket has no pixels.
        var queue = Servers("queue nodes", figures, figures.QueueMs, kilobytes: 0, QueueNodesMin);
        var jobs = figures.Rps * figures.JobsPercent / 100;
        return new CapacityPlan(
            [edges, workers, queue, Ledger(figures, edges.Servers), Store(figures, jobs)],
            jobs * both * 1000 * SecondsADay, figures.Rps * BytesARecord * SecondsADay);
    }

    private static PlanPart Servers(
        string name, PlanFigures figures, double milliseconds, double kilobytes, int serversMin = 1)
    {
        PlanNeed[] needs =
        [
            new("cores", figures.Rps * milliseconds / 1000, figures.Cores),
            new("Gbit/s", figures.Rps * kilobytes * 8 / 1_000_000, figures.Gbit),
        ];
        var busy = needs.Max(need => need.Amount / (need.Capacity * figures.BusyPercent / 100));
        // One of them may be away. What is whole but for the last digits of a fraction is whole.
        var servers = Math.Max((int)Math.Ceiling(busy - 1e-9) + 1, serversMin);
        var limit = needs.MaxBy(need => need.Amount / need.Capacity)!;
        return new PlanPart(name, needs, limit.Unit, figures.Rps * (servers - 1) * limit.Capacity / limit.Amount)
        {
            Servers = servers,
        };
    }

    // A row for each job, and for the other requests of a tenant one a batch.
    private static PlanPart Ledger(PlanFigures figures, int edges)
    {
        var jobs = figures.JobsPercent / 100;
        var batched = figures.Tenants * edges / SecondsABatch;
        var rows = (figures.Rps * jobs) + Math.Min(figures.Rps * (1 - jobs), batched);
        var holdsTo = figures.LedgerRows * (1 - jobs) <= batched
            ? figures.LedgerRows
            : jobs == 0 ? double.PositiveInfinity : (figures.LedgerRows - batched) / jobs;
        return new PlanPart("usage ledger", [new("rows/s", rows, figures.LedgerRows)], "rows/s", holdsTo);
    }

    private static PlanPart Store(PlanFigures figures, double jobs)
    {
        var puts = jobs * ObjectsOfAJob;
        return new PlanPart(
            "object store", [new("puts/s", puts, figures.StorePuts)], "puts/s",
            puts == 0 || figures.StorePuts == 0 ? double.PositiveInfinity : figures.Rps * figures.StorePuts / puts);
    }
}

/// <summary>Servers of one kind, or a store.</summary>
/// <param name="Name">What it is.</param>
/// <param name="Needs">What the peak takes of it, all servers together.</param>
/// <param name="Limit">Unit of the need that is full first.</param>
/// <param name="HoldsTo">Requests a second at which that is, with one server away; infinite: never.</param>
internal sealed record PlanPart(string Name, IReadOnlyList<PlanNeed> Needs, string Limit, double HoldsTo)
{
    /// <summary>How many, one of which may be away; 0 for a store.</summary>
    public int Servers { get; init; }
}

/// <summary>What the peak takes of one thing.</summary>
/// <param name="Unit">In what it is counted.</param>
/// <param name="Amount">How much of it.</param>
/// <param name="Capacity">What one server, or the store, has; 0: not known.</param>
internal sealed record PlanNeed(string Unit, double Amount, double Capacity);
