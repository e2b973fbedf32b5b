namespace Millrace.Plan;

/// <summary>
/// The inputs of a capacity plan. Costs are in milliseconds of CPU time; their defaults are those of the package, from
/// <c>./dev bench serving</c> and <c>./dev bench encoders</c>.
/// </summary>
internal sealed record PlanFigures
{
    /// <summary>Peak requests per second.</summary>
    public double Rps { get; init; }

    /// <summary>Mean size of a source image, in kB (1,000 bytes).</summary>
    public double ImageKb { get; init; } = 256;

    /// <summary>Mean size of a result, in kB (1,000 bytes).</summary>
    public double ResultKb { get; init; } = 20;

    /// <summary>Percentage of requests that are durable jobs.</summary>
    public double JobsPercent { get; init; } = 10;

    /// <summary>Percentage of the other requests that an edge serves from its cache.</summary>
    public double CacheHitPercent { get; init; }

    /// <summary>Number of tenants that are active within the same ten seconds.</summary>
    public double Tenants { get; init; } = 100_000;

    /// <summary>CPU cores per server, for all server types.</summary>
    public double Cores { get; init; } = 16;

    /// <summary>Memory per edge, in GB.</summary>
    public double MemoryGb { get; init; } = 16;

    /// <summary>Number of edges, or 0 to compute it.</summary>
    public double Edges { get; init; }

    /// <summary>Number of workers, or 0 to compute it.</summary>
    public double Workers { get; init; }

    /// <summary>Number of kernels per worker, or 0 for a worker's default.</summary>
    public double Kernels { get; init; }

    /// <summary>Number of queue cells, or 0 to compute it.</summary>
    public double Cells { get; init; }

    /// <summary>Network bandwidth per server in each direction, in Gbit/s.</summary>
    public double Gbit { get; init; } = 10;

    /// <summary>Maximum utilization, in percent, while one server of the same type is down.</summary>
    public double BusyPercent { get; init; } = 70;

    /// <summary>CPU time of an edge per request.</summary>
    public double EdgeMs { get; init; } = 2.7;

    /// <summary>CPU time of a worker per conversion, excluding its kernels.</summary>
    public double WorkerMs { get; init; } = 1.1;

    /// <summary>CPU time of a kernel per conversion.</summary>
    public double KernelMs { get; init; } = 11;

    /// <summary>Time for which a conversion occupies a kernel, if it is longer than the CPU time.</summary>
    public double ConversionMs { get; init; }

    /// <summary>Time that a client needs to send its request and receive the response.</summary>
    public double ClientMs { get; init; } = 100;

    /// <summary>CPU time per queue message under load, summed over all queue nodes.</summary>
    public double QueueMs { get; init; } = 2.3;

    /// <summary>
    /// Rows per second that the usage ledger can write. The default is DynamoDB's default quota per table.
    /// </summary>
    public double LedgerRows { get; init; } = 40_000;

    /// <summary>Objects per second that the object store can write, or 0 for no limit.</summary>
    public double StorePuts { get; init; }
}
