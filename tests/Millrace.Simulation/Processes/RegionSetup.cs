using Millrace.Edge.Admission;
using Millrace.Edge.Dispatch;
using Millrace.Identity.Following;
using Millrace.Worker;

namespace Millrace.Simulation.Processes;

/// <summary>The size and the settings of a region. The defaults are small, so that rare cases occur often.</summary>
internal sealed record RegionSetup
{
    public int Workers { get; init; } = 3;

    /// <summary>The number of kernels per worker.</summary>
    public int Kernels { get; init; } = 2;

    public int Cells { get; init; } = 2;

    /// <summary>The range of a conversion's duration.</summary>
    public (double From, double To) ConversionMs { get; init; } = (15, 120);

    /// <summary>The probability that a new worker process is four times slower than the others.</summary>
    public double SlowWorkerShare { get; init; } = 0.1;

    /// <summary>Whether workers receive the speeds that edges report.</summary>
    public bool ReportsSpeeds { get; init; } = true;

    /// <summary>Whether edges defer a worker after an invalid result.</summary>
    public bool Defers { get; init; } = true;

    /// <summary>Whether edges look for jobs that the queue has lost.</summary>
    public bool RecoversJobs { get; init; }

    /// <summary>The maximum number of entries in a page of the identity feed.</summary>
    public int PageEntries { get; init; } = 3;

    public IdentityOptions Identity { get; init; } =
        new() { DigestInterval = TimeSpan.FromSeconds(5), Wait = TimeSpan.FromSeconds(3) };

    public AdmissionOptions Admission { get; init; } =
        new() { RequestsMax = 10_000, BytesMax = 1L << 40, Lanes = 10_000 };

    public DispatchOptions Dispatch { get; init; } = new();

    public LeaseOptions Leases { get; init; } = new();
}
