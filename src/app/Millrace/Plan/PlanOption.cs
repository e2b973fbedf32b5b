using System.CommandLine;
using System.Globalization;
using Millrace.Core.Cells;
using Millrace.Core.Numbers;
using Millrace.Hosting;

namespace Millrace.Plan;

/// <summary>A numeric command-line option that sets one input of a capacity plan.</summary>
internal sealed record PlanOption(
    string Name, string Description, double Min, double Max, Func<PlanFigures, double> Get,
    Func<PlanFigures, double, PlanFigures> Set)
{
    private const double Largest = 10_000_000;

    /// <summary>All options. <c>--rps</c> has no default.</summary>
    public static IReadOnlyList<PlanOption> All { get; } =
    [
        new("--rps", "Peak requests per second. Required.", 1, Largest, f => f.Rps, (f, v) => f with { Rps = v }),
        new("--image-kb", "Mean size of a source image, in kB (1,000 bytes).", 0.1, Largest,
            f => f.ImageKb, (f, v) => f with { ImageKb = v }),
        new("--result-kb", "Mean size of a result, in kB (1,000 bytes).", 0.1, Largest,
            f => f.ResultKb, (f, v) => f with { ResultKb = v }),
        new("--jobs-percent", "Percentage of requests that are durable jobs.", 0, 100,
            f => f.JobsPercent, (f, v) => f with { JobsPercent = v }),
        new("--cache-hit-percent",
            "Percentage of the requests other than jobs that are served from the cache. Default: 0.", 0, 100,
            f => f.CacheHitPercent, (f, v) => f with { CacheHitPercent = v }),
        new("--tenants", "Number of tenants that are active in a ten-second interval.", 1, Largest,
            f => f.Tenants, (f, v) => f with { Tenants = v }),
        new("--cores", "CPU cores per server.", 1, 1024, f => f.Cores, (f, v) => f with { Cores = v }),
        new("--memory-gb", "Memory per edge, in GB. It limits the requests in flight.", 0.25, 100_000,
            f => f.MemoryGb, (f, v) => f with { MemoryGb = v }),
        new("--edges", "Number of edges (API servers). Default: as many as needed.", 1, 10_000,
            f => f.Edges, (f, v) => f with { Edges = v }) { IsCount = true },
        new("--workers", "Number of workers. Default: as many as needed.", 1, 100_000,
            f => f.Workers, (f, v) => f with { Workers = v }) { IsCount = true },
        new("--kernels", "Number of kernels per worker. Default: --cores plus one.", 1, 1024,
            f => f.Kernels, (f, v) => f with { Kernels = v }) { IsCount = true },
        new("--cells", "Number of queue cells (Queue:Rabbit:Cells). Default: as many as needed, and at least 4.", 1,
            CellSelector.CellsMax, f => f.Cells, (f, v) => f with { Cells = v }) { IsCount = true },
        new("--gbit", "Network bandwidth per server in each direction, in Gbit/s.", 0.1, 1000,
            f => f.Gbit, (f, v) => f with { Gbit = v }),
        new("--busy-percent",
            "Highest acceptable load on the remaining servers when one server fails, in percent.", 1, 100,
            f => f.BusyPercent, (f, v) => f with { BusyPercent = v }),
        new("--edge-ms", "CPU time that an edge uses per request, in ms.", 0.01, 1000,
            f => f.EdgeMs, (f, v) => f with { EdgeMs = v }),
        new("--worker-ms", "CPU time that a worker uses per conversion, excluding image processing, in ms.", 0.01, 1000,
            f => f.WorkerMs, (f, v) => f with { WorkerMs = v }),
        new("--kernel-ms", "CPU time that a kernel uses per conversion, in ms. See also "
            + "--conversion and --measure.", 0.01, 100_000,
            f => f.KernelMs, (f, v) => f with { KernelMs = v }),
        new("--conversion-ms",
            "Time for which a conversion occupies a kernel, in ms. Default and minimum: --kernel-ms.", 0.01, 100_000,
            f => f.ConversionMs, (f, v) => f with { ConversionMs = v }),
        new("--client-ms", "Time that a client needs to send a request and receive the response, in ms.", 0, 100_000,
            f => f.ClientMs, (f, v) => f with { ClientMs = v }),
        new("--queue-ms", "CPU time per queued conversion, summed over all RabbitMQ nodes, in ms.", 0.01, 1000,
            f => f.QueueMs, (f, v) => f with { QueueMs = v }),
        new("--ledger-rows", "Write limit of the usage ledger in rows per second (the DynamoDB quota).", 1, Largest,
            f => f.LedgerRows, (f, v) => f with { LedgerRows = v }),
        new("--store-puts", "Write limit of the object store in objects per second. Default: 0 (no limit).", 0, Largest,
            f => f.StorePuts, (f, v) => f with { StorePuts = v }),
    ];

    /// <summary>Whether the value must be an integer.</summary>
    public bool IsCount { get; init; }

    /// <summary>
    /// The option. It is parsed as a string, so that an invalid number produces a one-line error instead of the full
    /// help page.
    /// </summary>
    public Option<string?> Option { get; } = new(Name)
    {
        Description = Get(new PlanFigures()) is var value and not 0
            ? string.Create(CultureInfo.InvariantCulture, $"{Description} Default: {value}.")
            : Description,
    };

    /// <summary>Returns <paramref name="figures"/> with this option's value applied, if one was given.</summary>
    /// <exception cref="UsageException">The value is not a number or is out of range.</exception>
    public PlanFigures Apply(ParseResult parsed, PlanFigures figures)
    {
        if (parsed.GetValue(Option) is not { } text) return figures;
        var number = TypedNumber.Parse(text);
        if (!number.IsSuccess) throw new UsageException($"{Name}: '{text}' is invalid. {number.Error}");
        var value = (double)number.Value;
        var kind = IsCount ? "an integer" : "a number";
        return value >= Min && value <= Max && (!IsCount || double.IsInteger(value))
            ? Set(figures, value)
            : throw new UsageException(string.Create(
                CultureInfo.InvariantCulture, $"{Name}: '{text}' is invalid. Use {kind} from {Min} to {Max}."));
    }
}
