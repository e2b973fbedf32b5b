using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Worker.Edges;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Leases;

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
    private readonly int _excludedLeasesMax;
    private int _excludedLeases;
    private bool _isSlow;

    public KernelSlots(
        IOptions<KernelPoolOptions> pool, EdgePaces paces, LeaseMetrics metrics, TimeProvider time,
        ILogger<KernelSlots> logger)
    {
        _paces = paces;
        _logger = logger;
        KernelCount = pool.Value.Kernels;
        _ahead = new FetchAhead(KernelCount, time);
        Bytes = new LaneLimiter(KernelCount + _ahead.Max);
        Kernels = new LaneLimiter(KernelCount);
        Quarantine = new QueueLimiter(pool.Value.QuarantineKernels, pool.Value.QuarantineQueueMax);
        _excludedLeasesMax = KernelCount + 1 + Quarantine.Capacity;
        Credit = new LeaseCredit(KernelCount + 1, peak: 2 * (KernelCount + 1));
        metrics.Observe(() => Credit.Tickets, () => paces.Slowest, () => Quarantine.InUse);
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
    internal QueueLimiter Quarantine { get; }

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
            var pace = _paces.Slowest;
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

/// <summary>
/// Tracks the worker capacity that one leased image uses. Normally, the image first acquires a memory slot, which
/// allows its data to be loaded, and then a kernel slot, which allows it to be converted. An image that must be
/// converted in isolation holds only a quarantine slot. Not thread-safe.
/// </summary>
/// <param name="wait">Cancels all waits.</param>
/// <param name="waitLimit">An optional timeout on waits for a regular kernel. It is disposed with this object.</param>
/// <param name="lent">
/// A memory slot borrowed from the image's job and reused by the job's later transforms. This object releases it only
/// when the image moves to quarantine.
/// </param>
internal sealed class KernelSlot(
    KernelSlots all, Lane lane, CancellationToken wait, KernelWaitLimit? waitLimit = null, LanePermit? lent = null)
    : IDisposable
{
    private readonly bool _isLent = lent is not null;
    private LanePermit? _bytes = lent;
    private QueuePermit? _quarantine;
    private Task _keepsQuarantine = Task.CompletedTask;
    private bool _isExcluded;

    /// <summary>Whether the image has acquired a quarantine slot.</summary>
    public bool IsQuarantined => _quarantine is not null;

    private CancellationToken WaitToken => waitLimit?.Token ?? wait;

    /// <summary>
    /// Waits until the worker has capacity to hold another source image in memory. Call this before fetching the image.
    /// </summary>
    public async Task AcquireMemorySlotAsync() => _bytes = await all.Bytes.EnterAsync(lane, WaitToken);

    /// <summary>Waits for a regular kernel slot.</summary>
    /// <param name="isBrief">
    /// Whether the conversion is short enough to use the slot reserved for interactive work.
    /// </param>
    /// <param name="isBegun">
    /// Whether the image goes to the front of its lane because its job has already started.
    /// </param>
    /// <returns>A permit that releases the slot when it is disposed.</returns>
    public Task<LanePermit> AcquireKernelSlotAsync(bool isBrief, bool isBegun) =>
        all.Kernels.EnterAsync(lane, WaitToken, isBrief, isBegun);

    /// <summary>Releases the memory slot immediately and waits for a quarantine slot.</summary>
    /// <returns>False if the quarantine queue is full.</returns>
    public async Task<bool> TryEnterQuarantineAsync()
    {
        ReleaseRegularSlot();
        _quarantine ??= await all.Quarantine.EnterAsync(wait);
        return IsQuarantined;
    }

    /// <summary>Releases the quarantine slot because crashes are no longer counted against the image.</summary>
    public void LeaveQuarantine()
    {
        _quarantine?.Dispose();
        _quarantine = null;
        if (_isExcluded) all.EndExclusion();
        _isExcluded = false;
    }

    /// <summary>
    /// Delays the release of the quarantine slot until the task completes. The task withdraws the crashes recorded
    /// against the image, so a waiting request for the same image can then use a regular kernel.
    /// </summary>
    public void KeepQuarantineUntil(Task known) => _keepsQuarantine = known;

    /// <summary>Releases the slots because the image no longer needs any kernel.</summary>
    public void ReleaseSlots()
    {
        all.RecordConversion();
        ReleaseRegularSlot();
        _ = EndQuarantineAsync();
    }

    /// <inheritdoc cref="KernelWaitLimit.Pause"/>
    public void Pause() => waitLimit?.Pause();

    /// <inheritdoc cref="KernelWaitLimit.Resume"/>
    public void Resume() => waitLimit?.Resume();

    public void Dispose()
    {
        if (!_isLent) _bytes?.Dispose();
        _ = EndQuarantineAsync();
        if (_isExcluded) all.EndExclusion();
        _isExcluded = false;
        waitLimit?.Dispose();
    }

    private async Task EndQuarantineAsync()
    {
        await _keepsQuarantine;
        _quarantine?.Dispose();
    }

    private void ReleaseRegularSlot()
    {
        _bytes?.Dispose();
        if (!_isExcluded) all.ExcludeLease();
        _isExcluded = true;
    }
}

/// <summary>
/// Limits how long a ticket waits for a regular kernel before it is requeued for another worker. Time spent fetching
/// the source image is excluded, because another worker would need the same time. Not thread-safe.
/// </summary>
internal sealed class KernelWaitLimit : IDisposable
{
    private readonly CancellationTokenSource _timeout;
    private readonly CancellationTokenSource _linked;
    private readonly TimeProvider _time;
    private readonly TimeSpan? _limit;
    private TimeSpan _waited;
    private long _since;
    private bool _isPaused;

    /// <summary>Starts the timer.</summary>
    /// <param name="most">The limit on the total wait time, or null for no limit.</param>
    /// <param name="wait">An additional token that cancels the waits.</param>
    public KernelWaitLimit(TimeSpan? most, TimeProvider time, CancellationToken wait)
    {
        (_limit, _time, _since) = (most, time, time.GetTimestamp());
        _timeout = new CancellationTokenSource(most ?? Timeout.InfiniteTimeSpan, time);
        _linked = CancellationTokenSource.CreateLinkedTokenSource(_timeout.Token, wait);
    }

    /// <summary>A token that is cancelled when the limit is reached or the caller cancels.</summary>
    public CancellationToken Token => _linked.Token;

    /// <summary>Pauses the timer while the image is being fetched or is waiting for a quarantine kernel.</summary>
    public void Pause()
    {
        if (_isPaused) return;
        _isPaused = true;
        _timeout.CancelAfter(Timeout.InfiniteTimeSpan);
        _waited += _time.GetElapsedTime(_since);
    }

    /// <summary>Resumes the timer when the image waits for a regular kernel again.</summary>
    public void Resume()
    {
        if (_limit is not { } most) return;
        _isPaused = false;
        _since = _time.GetTimestamp();
        _timeout.CancelAfter(_waited < most ? most - _waited : TimeSpan.Zero);
    }

    public void Dispose()
    {
        _linked.Dispose();
        _timeout.Dispose();
    }
}
