using Millrace.Edge.Admission.State;
using Millrace.Edge.Http.Serving;

namespace Millrace.Plan;

/// <summary>Divides the peak load by kind of request, and computes the resources that it uses.</summary>
internal sealed class Workload(PlanFigures figures)
{
    /// <summary>
    /// CPU time of an edge per cache hit on a slow processor, in ms. It is three times what
    /// <c>./dev drill full-rate</c> measures among 100,000 tenants.
    /// </summary>
    private const double CacheHitMs = 0.5;

    /// <summary>
    /// Conversions per second that the locks and loops of one edge allow, with any number of cores. It is the lower of
    /// the ceilings that <c>./dev bench serving</c> calculates for uploads and for uncached URLs.
    /// </summary>
    private const double EdgeCeiling = 23_300;

    /// <summary>The calculated ceiling of one edge for cache hits per second.</summary>
    private const double CacheHitCeiling = 281_600;

    /// <summary>The calculated ceiling of one worker, in conversions per second.</summary>
    private const double WorkerCeiling = 22_900;

    private const string SerialUnit = "serial load";

    /// <summary>
    /// Number of objects stored per job: the source image, the job record, the worker's claim, the result image and the
    /// final status.
    /// </summary>
    private const int ObjectsPerJob = 5;

    /// <summary>Durable jobs per second.</summary>
    public double Jobs => figures.Rps * figures.JobsPercent / 100;

    /// <summary>Cache hits per second.</summary>
    public double Hits => (figures.Rps - Jobs) * figures.CacheHitPercent / 100;

    /// <summary>Conversions per second, including jobs. Each needs one queue message.</summary>
    public double Conversions => figures.Rps - Hits;

    /// <summary>Objects written per second.</summary>
    public double Puts => Jobs * ObjectsPerJob;

    /// <summary>The traffic that an edge sends. A cache hit transfers only the result.</summary>
    public PlanNeed EdgeNetwork => Network((Conversions * figures.ImageKb) + (figures.Rps * figures.ResultKb));

    /// <summary>The traffic of a worker in the busier direction.</summary>
    public PlanNeed WorkerNetwork => Network(Conversions * Math.Max(figures.ImageKb, figures.ResultKb));

    /// <summary>The number of edges whose slowest serial section the load would occupy completely.</summary>
    public PlanNeed EdgeSerial => new(SerialUnit, (Conversions / EdgeCeiling) + (Hits / CacheHitCeiling), 1);

    /// <summary>The number of workers whose slowest serial section the load would occupy completely.</summary>
    public PlanNeed WorkerSerial => new(SerialUnit, Conversions / WorkerCeiling, 1);

    /// <summary>The sum of both, because a single server's edge and worker share the log and the pauses.</summary>
    public PlanNeed SingleServerSerial => new(SerialUnit, EdgeSerial.Amount + WorkerSerial.Amount, 1);

    /// <summary>The busy kernels.</summary>
    public PlanNeed Kernels => new(
        "kernels", Conversions * KernelOccupiedMs / 1000, figures.Kernels > 0 ? figures.Kernels : figures.Cores + 1);

    private double KernelOccupiedMs => Math.Max(figures.KernelMs, figures.ConversionMs);

    /// <summary>Returns the cores needed for a CPU time per conversion.</summary>
    public PlanNeed GetCores(double conversionMs) => new("cores", Conversions * conversionMs / 1000, figures.Cores);

    /// <summary>Returns the cores needed for a CPU time per conversion and for all cache hits.</summary>
    public PlanNeed GetCoresWithHits(double conversionMs) =>
        new("cores", ((Conversions * conversionMs) + (Hits * CacheHitMs)) / 1000, figures.Cores);

    /// <summary>Returns the requests that hold an admission slot, and an edge's default limit for them.</summary>
    /// <param name="kernels">The kernels of all workers, or null for the limit that the edge's memory allows.</param>
    public PlanNeed GetInFlight(double? kernels, int edges)
    {
        var limits = new AdmissionSizing((long)(figures.MemoryGb * 1e9), new ServingOptions().ConnectionsMax)
            .GetLimits((int?)kernels, edges, TimeSpan.FromMilliseconds(KernelOccupiedMs));
        // A job's request ends before its conversion starts.
        var requests = ((Conversions * figures.ClientMs) + ((Conversions - Jobs) * KernelOccupiedMs)) / 1000;
        return new("in flight", requests, Math.Min(limits.RequestsMax, limits.BytesMax / (figures.ImageKb * 1000)));
    }

    private PlanNeed Network(double kilobytesPerSecond) =>
        new("Gbit/s", kilobytesPerSecond * 8 / 1_000_000, figures.Gbit);
}
