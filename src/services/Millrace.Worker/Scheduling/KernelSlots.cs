using System.Threading.RateLimiting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Worker.Edges;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Scheduling;

/// <summary>
/// Manages the worker's conversion slots and computes its credit, which is the number of tickets that the worker may
/// lease at a time. The credit is one ticket per kernel, plus those whose source images are fetched in advance (see
/// <see cref="FetchAhead"/>). It is reduced while edges report the worker as slow. Up to a limit, leases that are
/// waiting in quarantine or delivering their result are not counted, so that they do not leave kernels idle.
/// Thread-safe.
/// </summary>
internal sealed partial class KernelSlots
{
    /// <summary>
    /// The credit is reduced when the worker is more than this many times slower than the fleet median.
    /// </summary>
    public const double SlowAbove = 2;

    /// <summary>The full credit is restored when the worker's relative slowness falls below this value.</summary>
    public const double RecoversBelow = 1.5;

    private readonly Lock _lock = new();
    private readonly EdgePaces _paces;
    private readonly ILogger _logger;
    private readonly FetchAhead _ahead;
    private readonly int _quarantineKernels;
    private readonly int _excludedLeasesMax;
    private int _excludedLeases;
    private bool _isSlow;

    public KernelSlots(
        IOptions<KernelPoolOptions> pool, EdgePaces paces, WorkerMetrics metrics, TimeProvider time,
        ILogger<KernelSlots> logger)
    {
        _paces = paces;
        _logger = logger;
        KernelCount = pool.Value.KernelsMax;
        _ahead = new FetchAhead(KernelCount, time);
        Bytes = new LaneLimiter(KernelCount + _ahead.Max);
        Kernels = new LaneLimiter(KernelCount);
        _quarantineKernels = pool.Value.QuarantineKernels;
        Quarantine = new(new() { PermitLimit = _quarantineKernels, QueueLimit = pool.Value.QuarantineQueueMax });
        _excludedLeasesMax = KernelCount + 1 + _quarantineKernels + pool.Value.QuarantineQueueMax;
        Credit = new LeaseCredit(KernelCount + 1, peak: 2 * (KernelCount + 1));
        metrics.Observe(() => Credit.Tickets, () => paces.Median, () => QuarantineInUse);
    }

    /// <summary>The number of regular kernels.</summary>
    public int KernelCount { get; }

    /// <summary>The number of tickets that the queue lets this worker lease at a time.</summary>
    public LeaseCredit Credit { get; }

    /// <summary>
    /// Limits the source images held in memory to one per kernel plus those fetched in advance, so that the next image
    /// is ready when a kernel becomes free.
    /// </summary>
    internal LaneLimiter Bytes { get; }

    /// <summary>Limits concurrent conversions in regular kernels.</summary>
    internal LaneLimiter Kernels { get; }

    /// <summary>
    /// Limits concurrent conversions in quarantine kernels, and the number of images waiting for one.
    /// </summary>
    internal ConcurrencyLimiter Quarantine { get; }

    internal int QuarantineInUse => _quarantineKernels - (int)Quarantine.GetStatistics()!.CurrentAvailablePermits;

    /// <summary>
    /// Stops counting a lease toward the worker's lease limit, because the lease no longer needs a regular kernel.
    /// </summary>
    public void ExcludeLease() => UpdateCredit(1);

    /// <summary>Reverses <see cref="ExcludeLease"/> when the lease ends or needs a regular kernel again.</summary>
    public void EndExclusion() => UpdateCredit(-1);

    /// <summary>Records that a conversion has finished, which determines how many images are fetched ahead.</summary>
    public void RecordConversion()
    {
        lock (_lock) _ahead.RecordConversion();
    }

    /// <summary>Recomputes the worker's lease limit from the speeds that edges last reported.</summary>
    public void Refresh() => UpdateCredit(0);

    /// <summary>Returns whether the worker counts as slow, applying hysteresis based on the previous state.</summary>
    public static bool IsSlow(bool before, double pace) => before ? pace >= RecoversBelow : pace > SlowAbove;

    private void UpdateCredit(int elsewhere)
    {
        lock (_lock)
        {
            _excludedLeases += elsewhere;
            var pace = _paces.Median;
            var isSlow = IsSlow(_isSlow, pace);
            var own = isSlow ? Math.Max(1, (int)((KernelCount + 1) / pace)) : KernelCount + _ahead.Count;
            if (isSlow != _isSlow) LogSlownessChange(isSlow, pace, own);
            _isSlow = isSlow;
            var tickets = own + Math.Min(_excludedLeases, _excludedLeasesMax);
            if (tickets != Credit.Tickets) Credit.Tickets = tickets;
        }
    }

    private void LogSlownessChange(bool isSlow, double pace, int tickets)
    {
        if (isSlow) LogSlow(pace, tickets);
        else LogRecovered(pace);
    }

    [LoggerMessage(2023, LogLevel.Warning,
        "Edges report that this worker is {Pace:0.#} times slower than the median of all workers; limiting it to "
        + "{Tickets} concurrent conversions")]
    private partial void LogSlow(double pace, int tickets);

    [LoggerMessage(2024, LogLevel.Information,
        "This worker is no longer slow ({Pace:0.#} times the fleet median); restoring its full concurrency")]
    private partial void LogRecovered(double pace);
}
