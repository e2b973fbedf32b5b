using System.CommandLine;
using System.Globalization;

namespace Millrace.Plan;

/// <summary>A number on the command line that a plan is made from.</summary>
/// <param name="Name">Of the option.</param>
/// <param name="Description">What it is.</param>
/// <param name="Min">Least that is taken.</param>
/// <param name="Max">Most that is taken.</param>
/// <param name="Get">Reads it.</param>
/// <param name="Set">Writes it.</param>
internal sealed record PlanOption(
    string Name, string Description, double Min, double Max, Func<PlanFigures, double> Get,
    Func<PlanFigures, double, PlanFigures> Set)
{
    private const double Largest = 10_000_000;

    /// <summary>All of them; the peak has no default.</summary>
    public static IReadOnlyList<PlanOption> All { get; } =
    [
        new("--rps", "Requests a second at the peak.", 1, Largest, f => f.Rps, (f, v) => f with { Rps = v }),
        new("--image-kb", "Mean size of a source, in thousands of bytes.", 0.1, Largest,
            f => f.ImageKb, (f, v) => f with { ImageKb = v }),
        new("--result-kb", "Mean size of a result, in thousands of bytes.", 0.1, Largest,
            f => f.ResultKb, (f, v) => f with { ResultKb = v }),
        new("--jobs-percent", "How many of 100 requests are durable jobs.", 0, 100,
            f => f.JobsPercent, (f, v) => f with { JobsPercent = v }),
        new("--tenants", "Tenants that send something in the same ten seconds.", 1, Largest,
            f => f.Tenants, (f, v) => f with { Tenants = v }),
        new("--cores", "Processors of a server.", 1, 1024, f => f.Cores, (f, v) => f with { Cores = v }),
        new("--gbit", "What a server's network carries in each direction, in Gbit/s.", 0.1, 1000,
            f => f.Gbit, (f, v) => f with { Gbit = v }),
        new("--busy-percent", "How busy servers may be while one of their kind is away.", 1, 100,
            f => f.BusyPercent, (f, v) => f with { BusyPercent = v }),
        new("--edge-ms", "Processor time of an API server for a request, in ms.", 0.01, 1000,
            f => f.EdgeMs, (f, v) => f with { EdgeMs = v }),
        new("--worker-ms", "Processor time of a worker, without its kernels, for a conversion, in ms.", 0.01, 1000,
            f => f.WorkerMs, (f, v) => f with { WorkerMs = v }),
        new("--kernel-ms", "Processor time of a kernel for a conversion, in ms; --measure finds it.", 0.01, 100_000,
            f => f.KernelMs, (f, v) => f with { KernelMs = v }),
        new("--queue-ms", "Processor time of all queue nodes together for a ticket, in ms.", 0.01, 1000,
            f => f.QueueMs, (f, v) => f with { QueueMs = v }),
        new("--ledger-rows", "Rows that the usage ledger takes a second; default: DynamoDB's first quota.", 1, Largest,
            f => f.LedgerRows, (f, v) => f with { LedgerRows = v }),
        new("--store-puts", "Objects that the object store takes a second; 0: it is no limit.", 0, Largest,
            f => f.StorePuts, (f, v) => f with { StorePuts = v }),
    ];

    /// <summary>
    /// As text: what is wrong with a number is then told in one line, and not by the library's page of help.
    /// </summary>
    public Option<string?> Option { get; } = new(Name)
    {
        Description = Get(new PlanFigures()) is var value and not 0
            ? string.Create(CultureInfo.InvariantCulture, $"{Description} Default: {value}.")
            : Description,
    };

    /// <summary>Takes over what the command line says.</summary>
    /// <exception cref="InvalidDataException">It is no number, or one that cannot be.</exception>
    public PlanFigures Read(ParseResult parsed, PlanFigures figures)
    {
        if (parsed.GetValue(Option) is not { } text) return figures;
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value);
        return isNumber && value >= Min && value <= Max
            ? Set(figures, value)
            : throw new InvalidDataException(string.Create(
                CultureInfo.InvariantCulture, $"{Name}: '{text}' cannot be; use a number from {Min} to {Max}."));
    }
}
