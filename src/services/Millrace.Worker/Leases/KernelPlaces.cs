using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Worker.Edges;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Leases;

/// <summary>
/// The places that leased images have with this worker's kernels, and how many tickets it takes for them: one a kernel,
/// and one whose bytes are fetched meanwhile. A worker that edges find slow takes less. Leases that need no ordinary
/// kernel any more do not count, up to a bound: those in quarantine would keep the others out, those being delivered
/// would leave kernels idle. Safe for any number of threads.
/// </summary>
internal sealed partial class KernelPlaces
{
    /// <summary>From this multiple of the fleet's median on a worker takes less.</summary>
    public const double SlowAbove = 2;

    /// <summary>Below this multiple it takes all again.</summary>
    public const double RecoversBelow = 1.5;

    private readonly Lock _lock = new();
    private readonly EdgePaces _paces;
    private readonly ILogger _logger;
    private readonly int _full;
    private readonly int _elsewhereMax;
    private int _elsewhere;
    private bool _isSlow;

    public KernelPlaces(
        IOptions<KernelPoolOptions> pool, EdgePaces paces, LeaseMetrics metrics, ILogger<KernelPlaces> logger)
    {
        _paces = paces;
        _logger = logger;
        _full = pool.Value.Kernels + 1;
        Bytes = new LaneLimiter(_full);
        Kernels = new LaneLimiter(pool.Value.Kernels);
        Quarantine = new QueueLimiter(pool.Value.QuarantineKernels, pool.Value.QuarantineQueueMax);
        _elsewhereMax = _full + Quarantine.Length;
        Credit = new LeaseCredit(_full);
        metrics.Observe(() => Credit.Tickets, () => paces.Slowest, () => Quarantine.InUse);
    }

    /// <summary>What the queue reads.</summary>
    public LeaseCredit Credit { get; }

    /// <summary>
    /// Those whose bytes may be here: one more than there are kernels, which goes on as soon as one is free.
    /// </summary>
    internal LaneLimiter Bytes { get; }

    /// <summary>Those that an ordinary kernel has.</summary>
    internal LaneLimiter Kernels { get; }

    /// <summary>Those that a quarantine kernel has, and the line before it.</summary>
    internal QueueLimiter Quarantine { get; }

    /// <summary>A lease needs no ordinary kernel any more.</summary>
    public void Leave() => Change(1);

    /// <summary>Such a lease has ended.</summary>
    public void Return() => Change(-1);

    /// <summary>Looks at the paces again.</summary>
    public void Refresh() => Change(0);

    /// <summary>Whether a worker is slow, as it was or was not before. Pure.</summary>
    public static bool IsSlow(bool before, double pace) => before ? pace >= RecoversBelow : pace > SlowAbove;

    private void Change(int elsewhere)
    {
        lock (_lock)
        {
            _elsewhere += elsewhere;
            var pace = _paces.Slowest;
            var isSlow = IsSlow(_isSlow, pace);
            var own = isSlow ? Math.Max(1, (int)(_full / pace)) : _full;
            if (isSlow != _isSlow) Tell(isSlow, pace, own);
            _isSlow = isSlow;
            var tickets = own + Math.Min(_elsewhere, _elsewhereMax);
            if (tickets != Credit.Tickets) Credit.Tickets = tickets;
        }
    }

    private void Tell(bool isSlow, double pace, int tickets)
    {
        if (isSlow) LogSlow(pace, tickets);
        else LogRecovered(pace);
    }

    [LoggerMessage(2023, LogLevel.Warning,
        "Edges find this worker {Pace:0.#} times slower than the fleet's median: it takes {Tickets} tickets at once")]
    private partial void LogSlow(double pace, int tickets);

    [LoggerMessage(2024, LogLevel.Information,
        "Edges find this worker quick again ({Pace:0.#} times the fleet's median): it takes all it can")]
    private partial void LogRecovered(double pace);
}

/// <summary>
/// What one leased image holds of the <see cref="KernelPlaces"/> until its end: room for its bytes and then an ordinary
/// kernel, or a quarantine kernel and nothing else. Used by one caller at a time.
/// </summary>
/// <param name="all">The worker's.</param>
/// <param name="lane">Of its ticket.</param>
/// <param name="wait">Ends its waits.</param>
/// <param name="waitLimit">Ends those for an ordinary kernel earlier; disposed with this. Null: nothing does.</param>
/// <param name="lent">
/// Room for the bytes of its whole job, which others of that use after it: it is left only for a quarantine kernel.
/// </param>
internal sealed class KernelPlace(
    KernelPlaces all, Lane lane, CancellationToken wait, KernelWaitLimit? waitLimit = null, LanePermit? lent = null)
    : IDisposable
{
    private readonly bool _isLent = lent is not null;
    private LanePermit? _bytes = lent;
    private QueuePermit? _quarantine;
    private Task _keepsQuarantine = Task.CompletedTask;
    private bool _elsewhere;

    /// <summary>Whether it has a place in the line of quarantine kernels.</summary>
    public bool IsQuarantined => _quarantine is not null;

    private CancellationToken WaitToken => waitLimit?.Token ?? wait;

    /// <summary>Waits until its bytes may come.</summary>
    public async Task HoldBytesAsync() => _bytes = await all.Bytes.EnterAsync(lane, WaitToken);

    /// <summary>Waits for an ordinary kernel.</summary>
    /// <param name="isBrief">Whether quick work may wait for it, although its lane is slow.</param>
    /// <param name="isBegun">Whether it goes before the others of its lane.</param>
    /// <returns>The kernel's place; the next one gets it when it is disposed.</returns>
    public Task<LanePermit> HoldKernelAsync(bool isBrief, bool isBegun) =>
        all.Kernels.EnterAsync(lane, WaitToken, isBrief, isBegun);

    /// <summary>Waits for a quarantine kernel's place; its place among the others is free at once.</summary>
    /// <returns>False when the line is full.</returns>
    public async Task<bool> QuarantineAsync()
    {
        LeaveOthers();
        _quarantine ??= await all.Quarantine.EnterAsync(wait);
        return IsQuarantined;
    }

    /// <summary>It needs no quarantine kernel, as what was held against it was lifted.</summary>
    public void LeaveQuarantine()
    {
        _quarantine?.Dispose();
        _quarantine = null;
        if (_elsewhere) all.Return();
        _elsewhere = false;
    }

    /// <summary>
    /// Its place in the line goes to the next one then at the earliest: one that asks for the same is judged by its
    /// success.
    /// </summary>
    public void KeepQuarantineUntil(Task known) => _keepsQuarantine = known;

    /// <summary>It needs no kernel any more.</summary>
    public void LeaveKernels()
    {
        LeaveOthers();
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
        if (_elsewhere) all.Return();
        _elsewhere = false;
        waitLimit?.Dispose();
    }

    private async Task EndQuarantineAsync()
    {
        await _keepsQuarantine;
        _quarantine?.Dispose();
    }

    private void LeaveOthers()
    {
        _bytes?.Dispose();
        if (!_elsewhere) all.Leave();
        _elsewhere = true;
    }
}

/// <summary>
/// How long a ticket waits here for an ordinary kernel before it goes back for another worker. What its edge takes for
/// the bytes does not count: another worker would wait as long for them. Used by one caller at a time.
/// </summary>
internal sealed class KernelWaitLimit : IDisposable
{
    private readonly CancellationTokenSource _turn;
    private readonly CancellationTokenSource _linked;
    private readonly TimeProvider _time;
    private readonly TimeSpan? _most;
    private TimeSpan _waited;
    private long _since;
    private bool _isPaused;

    /// <summary>Begins with a wait.</summary>
    /// <param name="most">All waits together; null: as long as its caller waits.</param>
    /// <param name="time">For the waits.</param>
    /// <param name="wait">Ends its waits as well.</param>
    public KernelWaitLimit(TimeSpan? most, TimeProvider time, CancellationToken wait)
    {
        (_most, _time, _since) = (most, time, time.GetTimestamp());
        _turn = new CancellationTokenSource(most ?? Timeout.InfiniteTimeSpan, time);
        _linked = CancellationTokenSource.CreateLinkedTokenSource(_turn.Token, wait);
    }

    /// <summary>Ends its waits.</summary>
    public CancellationToken Token => _linked.Token;

    /// <summary>It waits for its bytes or in quarantine, not for an ordinary kernel.</summary>
    public void Pause()
    {
        if (_isPaused) return;
        _isPaused = true;
        _turn.CancelAfter(Timeout.InfiniteTimeSpan);
        _waited += _time.GetElapsedTime(_since);
    }

    /// <summary>It waits for an ordinary kernel again.</summary>
    public void Resume()
    {
        if (_most is not { } most) return;
        _isPaused = false;
        _since = _time.GetTimestamp();
        _turn.CancelAfter(_waited < most ? most - _waited : TimeSpan.Zero);
    }

    public void Dispose()
    {
        _linked.Dispose();
        _turn.Dispose();
    }
}
