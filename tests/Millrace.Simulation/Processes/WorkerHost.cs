using Microsoft.Extensions.Options;
using Millrace.Core.Availability;
using Millrace.Core.Jobs;
using Millrace.Core.Retries;
using Millrace.Imaging.Formats;
using Millrace.Simulation.Ports;
using Millrace.Simulation.VirtualTime;
using Millrace.Worker;
using Millrace.Worker.Edges;
using Millrace.Worker.Jobs;
using Millrace.Worker.Leases;
using Millrace.Worker.Poison;
using Millrace.Worker.Pool;
using Millrace.Worker.Scheduling;

namespace Millrace.Simulation.Processes;

/// <summary>A simulated machine that runs a worker and restarts it after a crash.</summary>
internal sealed class WorkerHost(Region region, int number)
{
    private static readonly IOptions<JobOptions> Jobs = Options.Create(new JobOptions { HeldMax = 4 });
    private static readonly ImageLimits Limits = new();

    private readonly IOptions<KernelPoolOptions> _pool = Options.Create(
        new KernelPoolOptions { Kernels = region.Setup.Kernels });

    private int _starts;

    /// <summary>The running worker, or null while the worker is down.</summary>
    public WorkerProcess? Current { get; private set; }

    /// <summary>Starts a new worker process.</summary>
    public void Start()
    {
        var process = region.NewProcess($"worker{number}.{++_starts}");
        process.Died += () =>
        {
            Current = null;
            region.Line.After(region.Line.Between(200, 3000), null, Start);
        };
        SynchronizationContext.SetSynchronizationContext(process.Context);
        Current = Compose(process);
    }

    private WorkerProcess Compose(SimProcess process)
    {
        var (time, network, bug) = (process.Time, region.Network, region.Bug);
        var leases = Options.Create(region.Setup.Leases with { Name = process.Name });
        var workerMetrics = new WorkerMetrics(region);
        var metrics = new LeaseMetrics(region, new ResponseCounters(time));
        var pool = new KernelPool(_pool, Limits, workerMetrics, time, new SimLog<KernelPool>(process));
        var self = new LocalWorker(pool, leases, process.NewId);
        var clocks = new EdgeClocks(time);
        var paces = new EdgePaces();
        var jitter = new Jitter(new Random(region.Line.Chance.Next()));
        var ledger = new SimLedger(region.PoisonLog, network, process, bug);
        var queue = new SimQueue(region.Broker, network, process, bug);
        var link = new SimLink(process, network, region.Find, self.Identity, clocks, bug, region.Started)
        {
            Paces = region.Setup.ReportsSpeeds ? paces : null,
            Defers = region.Setup.Defers,
        };
        var kernels = new SimKernels(process, region.Faults, region.Images, region.Poison, region.Setup.ConversionMs)
        {
            Slowness = region.Line.Hits(region.Setup.SlowWorkerShare) ? 4 : 1,
        };

        var places = new KernelSlots(_pool, paces, workerMetrics, time, new SimLog<KernelSlots>(process));
        var health = new LeaseHealth(pool, queue, leases, time);
        var pending = new PendingStrikes(ledger, jitter, leases, time, new SimLog<PendingStrikes>(process));
        var witness = new PoisonDetector(
            ledger, pending, self, workerMetrics, leases, time, process.NewId, new SimLog<PoisonDetector>(process));
        var turns = new KernelScheduler(pool, kernels, witness, workerMetrics, time);
        var calls = new RetryingEdgeClient(link, metrics, jitter, time, new SimLog<RetryingEdgeClient>(process));
        var bytes = new JobImageStore(new SimStore(region.Bucket, network, process), metrics, time);
        var conversion = new JobConversion(turns, witness, places, self, bytes, health, time);
        var jobs = new JobHandler(
            new JobRepository(new SimStore(region.Bucket, network, process)), bytes, conversion, places,
            new JobFollowUps(queue, jitter, Jobs, time), self, region.Usage, Jobs, time, process.NewId,
            new SimLog<JobHandler>(process));
        var handler = new LeaseHandler(
            turns, places, self, clocks, calls, metrics, jitter, leases, time, new SimLog<LeaseHandler>(process), jobs);
        var loop = new LeaseLoop(
            queue, handler, places, health, pool, jitter, time, new SimLog<LeaseLoop>(process));
        process.Watch(pending.RunAsync(CancellationToken.None));
        process.Watch(loop.StartAsync(CancellationToken.None));
        return new WorkerProcess(process, health, queue, kernels, link);
    }
}

/// <summary>A running worker.</summary>
internal sealed record WorkerProcess(
    SimProcess Process, LeaseHealth Health, SimQueue Queue, SimKernels Kernels, SimLink Link);
