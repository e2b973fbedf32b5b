namespace Millrace.Plan;

/// <summary>
/// What a region is planned from. Costs are milliseconds of one processor; their defaults were measured on the machine
/// that docs/performance.md names.
/// </summary>
internal sealed record PlanFigures
{
    /// <summary>Requests a second at the peak.</summary>
    public double Rps { get; init; }

    /// <summary>Mean size of a source, in thousands of bytes.</summary>
    public double ImageKb { get; init; } = 256;

    /// <summary>Mean size of a result, in thousands of bytes.</summary>
    public double ResultKb { get; init; } = 20;

    /// <summary>Part of all requests that are durable jobs, in percent.</summary>
    public double JobsPercent { get; init; } = 10;

    /// <summary>Tenants that send something in the same ten seconds.</summary>
    public double Tenants { get; init; } = 100_000;

    /// <summary>Processors of a server, of whatever kind.</summary>
    public double Cores { get; init; } = 16;

    /// <summary>What a server's network carries in each direction, in Gbit/s.</summary>
    public double Gbit { get; init; } = 10;

    /// <summary>How busy servers may be while one of their kind is away, in percent.</summary>
    public double BusyPercent { get; init; } = 70;

    /// <summary>Of an API server, a request.</summary>
    public double EdgeMs { get; init; } = 1.6;

    /// <summary>Of a worker without its kernels, a conversion.</summary>
    public double WorkerMs { get; init; } = 1.6;

    /// <summary>Of a kernel, a conversion.</summary>
    public double KernelMs { get; init; } = 6;

    /// <summary>Of all queue nodes together, a ticket, when they are busy.</summary>
    public double QueueMs { get; init; } = 0.47;

    /// <summary>
    /// Rows that the usage ledger takes a second. The default is what DynamoDB allows a table until one asks for more.
    /// </summary>
    public double LedgerRows { get; init; } = 40_000;

    /// <summary>Objects that the store takes a second; 0: it is no limit.</summary>
    public double StorePuts { get; init; }
}
