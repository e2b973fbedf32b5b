using System.Threading.RateLimiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// Converts images in a pool of kernels, in FIFO order and with limits on queue length and wait time. A warm spare
/// takes over while a crashed kernel is replaced.
/// </summary>
public sealed partial class KernelPool : IHostedService, IAsyncDisposable, IKernelProvider
{
    private readonly KernelPoolOptions _options;
    private readonly WorkerMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ImageLimits _limits;
    private readonly ILogger _logger;
    private readonly KernelSupervisor _supervisor;
    private readonly SemaphoreSlim _largeResults;
    private readonly ConcurrencyLimiter _slots;
    private readonly int _largeResultsMax;
    private Task? _starting;
    private volatile bool _stopping;

    /// <summary>Creates an empty pool. <see cref="StartAsync"/> starts the kernels.</summary>
    public KernelPool(
        IOptions<KernelPoolOptions> options, ImageLimits limits, WorkerMetrics metrics, TimeProvider time,
        ILogger<KernelPool> logger)
    {
        _options = options.Value;
        _metrics = metrics;
        _time = time;
        _logger = logger;
        _limits = limits;
        _supervisor = new KernelSupervisor(_options, limits, metrics, time, logger);
        Concurrency = _options.KernelsMax;
        _largeResultsMax = _options.LargeResultsMax;
        _largeResults = new SemaphoreSlim(_largeResultsMax);
        _slots = new ConcurrencyLimiter(new() { PermitLimit = Concurrency, QueueLimit = _options.QueueMax });
        metrics.Observe(() => (int)_slots.GetStatistics()!.CurrentQueuedCount, _supervisor.GetUsage);
    }

    /// <summary>The process IDs of the busy and idle kernels.</summary>
    public IReadOnlyCollection<int> ProcessIds => _supervisor.ProcessIds;

    /// <summary>The number of images that can be converted concurrently.</summary>
    public int Concurrency { get; }

    /// <summary>The build identifier reported by the kernels, which includes the libvips version.</summary>
    public string Build => _supervisor.Build;

    /// <summary>One sentence about each optional codec that is installed but disabled.</summary>
    public IReadOnlyList<string> CodecProblems => _supervisor.CodecProblems;

    /// <summary>The number of running kernels, including a prestarted quarantine kernel.</summary>
    internal int RunningKernels => _supervisor.GetUsage().Count;

    /// <summary>The number of regular kernels, including those that are still starting.</summary>
    internal int PlannedKernels => _supervisor.PlannedKernels;

    /// <summary>How long shutdown waits for running conversions.</summary>
    internal TimeSpan DrainTimeout => _options.DrainTimeout;

    /// <summary>
    /// Checks that the limits of memory and tasks allow one kernel. Call this before starting other components, which
    /// would fail without an explanation.
    /// </summary>
    /// <exception cref="KernelStartException">A limit is too small. The message names it.</exception>
    public static void CheckLimits() => PoolSizing.Check(new KernelPoolOptions { Kernels = 1 });

    /// <summary>
    /// Lets the first kernels warm up while the rest of the process starts. <see cref="StartAsync"/> reports failures.
    /// </summary>
    public void BeginStart() => _starting ??= _supervisor.StartAsync();

    /// <summary>Starts the first kernels and waits until they are warmed up.</summary>
    /// <exception cref="KernelStartException">
    /// A kernel failed to start, its sandbox is incomplete, or a limit of memory or tasks is too small.
    /// </exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        BeginStart();
        await _starting!.WaitAsync(cancellationToken);
        LogStarted(Concurrency, _options.Spares, _supervisor.Build);
        var (needed, allowed) =
            (KernelPoolOptions.GetMemoryForLargestImage(_limits), _options.GetKernelLimits(isLarge: true).MemoryBytes);
        if (needed > allowed) LogMemoryShort(needed, allowed);
    }

    /// <summary>
    /// Stops accepting images, waits up to the drain timeout for running conversions, and stops the kernels.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _stopping = true;
        var start = _time.GetTimestamp();
        while (_slots.GetStatistics()!.CurrentAvailablePermits < Concurrency
            && _time.GetElapsedTime(start) < _options.DrainTimeout
            && !cancellationToken.IsCancellationRequested)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), _time, CancellationToken.None);
        }
        await _supervisor.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _stopping = true;
        await _supervisor.DisposeAsync();
    }

    /// <summary>
    /// Converts one image. This method implements <see cref="ConvertImage"/> for processes that run their own kernels.
    /// </summary>
    /// <param name="request">
    /// The image and transform. The source buffer must stay valid until the method returns.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the wait for a kernel. A conversion that is already running is finished.
    /// </param>
    /// <exception cref="OperationCanceledException">
    /// The wait was cancelled before any kernel received the image.
    /// </exception>
    public Task<ConversionOutcome> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken) =>
        ConvertAsync(request, null, cancellationToken);

    /// <summary>Converts one image with its main transform and <see cref="ConversionRequest.Further"/>.</summary>
    /// <returns>The outcomes in order. After a rejection or a crash, the later outcomes are missing.</returns>
    public async Task<IReadOnlyList<ConversionOutcome>> ConvertAllAsync(
        ConversionRequest request, CancellationToken cancellationToken)
    {
        var further = new List<ConversionOutcome>();
        var first = await ConvertAsync(request, further, cancellationToken);
        return [first, .. further];
    }

    private async Task<ConversionOutcome> ConvertAsync(
        ConversionRequest request, List<ConversionOutcome>? further, CancellationToken cancellationToken)
    {
        if (CheckSizeLimit(request) is { } tooMany) return tooMany;
        var arrived = _time.GetTimestamp();
        var (place, refusal) = await EnterAsync(cancellationToken);
        var queued = _time.GetElapsedTime(arrived);
        _metrics.RecordQueueWait(queued);
        if (place is null) return CreateRejection(refusal, queued);
        using (place)
        {
            var attempts = new KernelAttempts(_time);
            var result = await attempts.RunAsync(() => attempts.CallAsync(
                ((IKernelProvider)this).ConvertOnceAsync, request, attempts.IsRetry ? TimeSpan.Zero : queued));
            further?.AddRange(result.Further);
            var outcome = attempts.GetOutcome(result);
            _metrics.RecordConversion(outcome);
            return outcome;
        }
    }

    Task<KernelCallResult> IKernelProvider.ConvertOnceAsync(ConversionRequest request) =>
        RunWithMemoryLimitAsync(request, SendToKernelAsync);

    /// <summary>
    /// Runs a conversion, first waiting for a memory slot if the result is large. On a small machine, a few concurrent
    /// large results could trigger the OOM killer, which might kill the server itself.
    /// </summary>
    /// <returns>
    /// The kernel's result, or a rejection if no slot became free within the wall-clock limit for one image.
    /// </returns>
    private async Task<KernelCallResult> RunWithMemoryLimitAsync(
        ConversionRequest request, Func<ConversionRequest, Task<KernelCallResult>> convert)
    {
        if (_largeResultsMax == Concurrency || !RequestSize.HasLargeResult(request))
            return await convert(request);
        using var timeout = new CancellationTokenSource(_options.ConversionElapsedMax, _time);
        try
        {
            await _largeResults.WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            var refusal = CreateRejection(ConversionFailure.QueueDeadline, _options.ConversionElapsedMax);
            return KernelCallResult.From(refusal);
        }
        try
        {
            return await convert(request);
        }
        finally
        {
            _largeResults.Release();
        }
    }

    private async Task<KernelCallResult> SendToKernelAsync(ConversionRequest request)
    {
        _supervisor.BeginImage();
        try
        {
            return await SendToLiveKernelAsync(request);
        }
        finally
        {
            _supervisor.EndImage();
        }
    }

    private async Task<KernelCallResult> SendToLiveKernelAsync(ConversionRequest request)
    {
        var start = _time.GetTimestamp();

        // A kernel that exited before it received the image does not count as an attempt. The loop is bounded by the
        // pool size.
        for (var tries = 0; tries < 1 + Concurrency + _options.Spares; tries++)
        {
            var kernel = await _supervisor.TakeAsync(_options.QueueTimeout);
            if (kernel is null) break;
            var waited = _time.GetElapsedTime(start);
            var answer = await kernel.ConvertAsync(request) with { Waited = waited };
            if (answer.Death is null)
            {
                _supervisor.Return(kernel);
                return answer;
            }
            _supervisor.Replace(kernel);
            if (answer.Held || !answer.Death.MayRetry) return answer;
        }
        return KernelCallResult.From(CreateRejection(ConversionFailure.NoKernel, TimeSpan.Zero));
    }

    /// <summary>
    /// Prestarts the first quarantine kernel, unless kernels start on demand. Only callers that handle crashes
    /// themselves need quarantine kernels.
    /// </summary>
    internal void PrestartQuarantineKernel()
    {
        if (_options.Kernels is not null) _supervisor.PrestartQuarantineKernel();
    }

    async Task<IQuarantineKernel?> IKernelProvider.TakeQuarantineKernelAsync(CancellationToken cancellationToken)
    {
        try
        {
            return new QuarantineKernel(this, await _supervisor.TakeQuarantineKernelAsync(cancellationToken));
        }
        catch (KernelStartException exception)
        {
            LogNoQuarantineKernel(exception);
            return null;
        }
    }

    // Oversized input is rejected here, because a kernel would treat it as a protocol violation and exit.
    internal ConversionOutcome? CheckSizeLimit(ConversionRequest request)
    {
        if (Math.Max(request.Source.Length, request.Watermark.Length) <= _limits.BytesMax) return null;
        var what = request.Source.Length > _limits.BytesMax ? "image" : "watermark";
        return ConversionOutcome.From(
            ConversionFailure.TooManyBytes,
            FormattableString.Invariant($"The {what} exceeds {_limits.BytesMax:N0} bytes (Limits:BytesMax)."));
    }

    private async Task<(IDisposable? Place, ConversionFailure Refusal)> EnterAsync(CancellationToken cancellationToken)
    {
        if (_stopping) return (null, ConversionFailure.Stopping);
        using var timeout = new CancellationTokenSource(_options.QueueTimeout, _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var lease = await _slots.AcquireAsync(1, linked.Token);
            return (lease.IsAcquired ? lease : null, ConversionFailure.QueueFull);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, ConversionFailure.QueueDeadline);
        }
    }

    internal static ConversionOutcome CreateRejection(ConversionFailure failure, TimeSpan queued) =>
        ConversionOutcome.From(
        failure,
        failure switch
        {
            ConversionFailure.QueueFull => "The conversion queue is full. Try again later.",
            ConversionFailure.QueueDeadline => "The request timed out while waiting for a kernel. Try again later.",
            ConversionFailure.Stopping => "The server is shutting down. Retry the request on another server.",
            _ => "The server could not start a kernel to convert the image. Try again later.",
        },
        new ConversionTiming(queued, TimeSpan.Zero, 0));

    /// <summary>A kernel process dedicated to one image that may cause a crash.</summary>
    private sealed class QuarantineKernel(KernelPool pool, KernelProcess kernel) : IQuarantineKernel
    {
        // The time for the watchdog to notice the other victims of the same command.
        private static readonly TimeSpan WatchdogDelay = TimeSpan.FromMilliseconds(100);

        // A repeated command finds no idle kernel while the replacements are starting.
        private static readonly TimeSpan KillWindow = TimeSpan.FromSeconds(10);

        public async Task<KernelCallResult> ConvertAsync(ConversionRequest request)
        {
            var result = await pool.RunWithMemoryLimitAsync(request, kernel.ConvertAsync);
            if (result is not { Held: true, Death.IsExternalKill: true }) return result;

            // If idle kernels were killed too, the image is not the cause, and is treated as if it had not been read.
            await Task.Delay(WatchdogDelay, pool._time);
            return result with { Held = !pool._supervisor.LostIdleKernelWithin(KillWindow) };
        }

        public void Stop() => kernel.Kill(KernelTerminationCause.Retired);

        public async ValueTask DisposeAsync()
        {
            await pool._supervisor.TerminateAsync(kernel);
            // Start the replacement process after the conversion has finished, so that the two do not compete for CPU
            // time.
            pool._supervisor.PrestartQuarantineKernel();
        }
    }

    [LoggerMessage(2000, LogLevel.Information,
        "Using up to {Kernels} sandboxed kernels and {Spares} spare kernels (build {Build})")]
    private partial void LogStarted(int kernels, int spares, string build);

    [LoggerMessage(2007, LogLevel.Warning,
        "The largest allowed images need about {Needed} bytes of memory, but kernels are limited to {Allowed} bytes. "
        + "Such images are rejected until you increase Worker:Pool:LargeMemoryBytesMax")]
    private partial void LogMemoryShort(long needed, long allowed);

    [LoggerMessage(2005, LogLevel.Error,
        "Could not start a quarantine kernel for an image suspected of causing crashes; the image cannot "
        + "be converted now")]
    private partial void LogNoQuarantineKernel(Exception exception);
}
