using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// Converts images in kernels: first come, first served, within a bound on how many wait and how long. A kernel that
/// dies is replaced behind a warm spare; its image is tried once more where its death may have been somebody else's
/// doing.
/// </summary>
public sealed partial class KernelPool : IHostedService, IAsyncDisposable, IKernels
{
    private const int AttemptsMax = 2;

    private readonly KernelPoolOptions _options;
    private readonly WorkerMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ImageLimits _limits;
    private readonly ILogger _logger;
    private readonly KernelSupervisor _supervisor;
    private readonly SemaphoreSlim _largeResults;
    private readonly QueueLimiter _places;
    private volatile bool _stopping;

    /// <summary>A pool without kernels; <see cref="StartAsync"/> makes them.</summary>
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
        _largeResults = new SemaphoreSlim(_options.LargeResultsMax);
        _places = new QueueLimiter(_options.Kernels, _options.QueueMax);
        metrics.Observe(() => _places.Waiting, _supervisor.Observe);
    }

    /// <summary>Process ids of the kernels that have images, or wait for any.</summary>
    public IReadOnlyCollection<int> ProcessIds => _supervisor.ProcessIds;

    /// <summary>Images converted at the same time.</summary>
    public int Concurrency => _options.Kernels;

    /// <summary>What the kernels say of their build: kernel and libvips.</summary>
    public string Build => _supervisor.Build;

    /// <summary>How long a stop waits for what kernels hold.</summary>
    internal TimeSpan DrainTimeout => _options.DrainTimeout;

    /// <summary>Starts all kernels and waits until they are warm.</summary>
    /// <exception cref="KernelStartException">A kernel does not start, or its sandbox is not complete.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _supervisor.StartAsync(cancellationToken);
        LogStarted(_options.Kernels, _options.Spares, _supervisor.Build);
        var (needed, allowed) =
            (KernelPoolOptions.MemoryBytesOfLargest(_limits), _options.Allowance(isLarge: true).MemoryBytes);
        if (needed > allowed) LogMemoryShort(needed, allowed);
    }

    /// <summary>
    /// Takes no new images, waits for those that kernels hold within the drain timeout, and ends the kernels.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _stopping = true;
        var start = _time.GetTimestamp();
        while (_places.InUse + _places.Waiting > 0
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

    /// <summary>Converts one image; the <see cref="ConvertImage"/> of a service that runs its own kernels.</summary>
    /// <param name="request">Image and transform; the source is read until this returns.</param>
    /// <param name="cancellationToken">
    /// Ends the wait for a kernel; once a kernel holds the image it is finished.
    /// </param>
    /// <exception cref="OperationCanceledException">
    /// Cancelled while it waited; no kernel has seen the image.
    /// </exception>
    public async Task<ConversionOutcome> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken)
    {
        if (BytesRefusal(request) is { } tooMany) return tooMany;
        var arrived = _time.GetTimestamp();
        var (place, refusal) = await EnterAsync(cancellationToken);
        var queued = _time.GetElapsedTime(arrived);
        _metrics.Waited(queued);
        if (place is null) return Refused(refusal, queued);
        using (place)
        {
            var outcome = await AttemptAsync(request, queued);
            _metrics.Converted(outcome);
            return outcome;
        }
    }

    Task<KernelAnswer> IKernels.ConvertOnceAsync(ConversionRequest request) => WithRoomAsync(request, HandAsync);

    /// <summary>
    /// Hands an image to a kernel; one with a large result once there is room for that. A few of those at once on a
    /// small machine would have the system end processes for want of memory, the server among them.
    /// </summary>
    /// <returns>A refusal when there was no room for as long as one image may take.</returns>
    private async Task<KernelAnswer> WithRoomAsync(
        ConversionRequest request, Func<ConversionRequest, Task<KernelAnswer>> convert)
    {
        if (_options.LargeResultsMax == _options.Kernels || !RequestSize.HasLargeResult(request))
            return await convert(request);
        using var timeout = new CancellationTokenSource(_options.ConversionElapsedMax, _time);
        try
        {
            await _largeResults.WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            var refusal = Refused(ConversionFailure.QueueDeadline, _options.ConversionElapsedMax);
            return new KernelAnswer(refusal, null, Held: false);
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

    private async Task<KernelAnswer> HandAsync(ConversionRequest request)
    {
        // A kernel that was dead before it held the image costs no attempt, but there are only so many to try.
        for (var tries = 0; tries < 1 + _options.Kernels + _options.Spares; tries++)
        {
            var kernel = await _supervisor.TakeAsync(_options.QueueTimeout);
            if (kernel is null) break;
            var answer = await kernel.ConvertAsync(request);
            if (answer.Death is null)
            {
                _supervisor.Return(kernel);
                return answer;
            }
            _supervisor.Leave(kernel);
            if (answer.Held || !answer.Death.MayRetry) return answer;
        }
        return new KernelAnswer(Refused(ConversionFailure.NoKernel, TimeSpan.Zero), null, Held: false);
    }

    /// <summary>
    /// Begins to start the next quarantine kernel, for callers that judge deaths themselves: others need none.
    /// </summary>
    internal void PrepareAlone() => _supervisor.PrepareAlone();

    async Task<IQuarantineKernel?> IKernels.TakeAloneAsync(CancellationToken cancellationToken)
    {
        try
        {
            return new QuarantineKernel(this, await _supervisor.TakeAloneAsync(cancellationToken));
        }
        catch (KernelStartException exception)
        {
            LogNoQuarantineKernel(exception);
            return null;
        }
    }

    // A kernel takes a frame with more bytes for a broken protocol, and ends.
    internal ConversionOutcome? BytesRefusal(ConversionRequest request)
    {
        if (Math.Max(request.Source.Length, request.Watermark.Length) <= _limits.BytesMax) return null;
        var what = request.Source.Length > _limits.BytesMax ? "image" : "watermark";
        return ConversionOutcome.Of(
            ConversionFailure.TooManyBytes,
            FormattableString.Invariant($"The {what} has more than the {_limits.BytesMax:N0} bytes that are allowed."));
    }

    private async Task<(QueuePermit? Place, ConversionFailure Refusal)> EnterAsync(CancellationToken cancellationToken)
    {
        if (_stopping) return (null, ConversionFailure.Stopping);
        using var timeout = new CancellationTokenSource(_options.QueueTimeout, _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return (await _places.EnterAsync(linked.Token), ConversionFailure.QueueFull);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, ConversionFailure.QueueDeadline);
        }
    }

    private async Task<ConversionOutcome> AttemptAsync(ConversionRequest request, TimeSpan queued)
    {
        var start = _time.GetTimestamp();
        var attempts = 0;
        while (true)
        {
            var answer = await WithRoomAsync(request, HandAsync);
            if (answer.Held) attempts++;
            if (answer.Outcome is { } outcome) return outcome with { Timing = Timing(attempts) };
            var death = answer.Death!;
            if (attempts >= AttemptsMax || !death.MayRetry)
                return ConversionOutcome.Of(death.Failure, death.Reason, Timing(attempts));
        }

        ConversionTiming Timing(int attempts) => new(queued, _time.GetElapsedTime(start), attempts);
    }

    internal static ConversionOutcome Refused(ConversionFailure failure, TimeSpan queued) => ConversionOutcome.Of(
        failure,
        failure switch
        {
            ConversionFailure.QueueFull => "As many images wait as may wait; try again later.",
            ConversionFailure.QueueDeadline => "No kernel became free in time; try again later.",
            ConversionFailure.Stopping => "The service is stopping; try another server.",
            _ => "No kernel could be started; try again later.",
        },
        new ConversionTiming(queued, TimeSpan.Zero, 0));

    /// <summary>A process that was started for one suspect image.</summary>
    private sealed class QuarantineKernel(KernelPool pool, KernelProcess kernel) : IQuarantineKernel
    {
        public Task<KernelAnswer> ConvertAsync(ConversionRequest request) =>
            pool.WithRoomAsync(request, kernel.ConvertAsync);

        public async ValueTask DisposeAsync()
        {
            await pool._supervisor.TerminateAsync(kernel);
            // The next is started once this one is gone: its image needs the processor.
            pool._supervisor.PrepareAlone();
        }
    }

    [LoggerMessage(2000, LogLevel.Information, "{Kernels} kernels and {Spares} spare are warm and sandboxed: {Build}")]
    private partial void LogStarted(int kernels, int spares, string build);

    [LoggerMessage(2007, LogLevel.Warning,
        "The largest images that the limits allow need about {Needed} bytes of memory, and a kernel is ended at "
        + "{Allowed}: raise Worker:Pool:LargeMemoryBytesMax; until then they are refused")]
    private partial void LogMemoryShort(long needed, long allowed);

    [LoggerMessage(2005, LogLevel.Error, "A quarantine kernel could not be started; its image is answered with that")]
    private partial void LogNoQuarantineKernel(Exception exception);
}
