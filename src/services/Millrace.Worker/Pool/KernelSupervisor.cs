using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Millrace.Core.Retries;
using Millrace.Imaging.Formats;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// Maintains as many warm kernels as <see cref="KernelDemand"/> asks for. Some loops start, reap and replace kernels,
/// and another enforces the resource limits of busy kernels and retires idle ones. All loops end when the supervisor is
/// disposed.
/// </summary>
internal sealed partial class KernelSupervisor(
    KernelPoolOptions options, ImageLimits limits, WorkerMetrics metrics, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    // A kernel in an idle pool is replaced if it has grown by more than this.
    private const long IdleGrowthBytesMax = 16 << 20;

    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LastBackoff = TimeSpan.FromSeconds(5);

    private readonly KernelLimits _usual = options.GetKernelLimits(isLarge: false);
    private readonly KernelLimits _large = options.GetKernelLimits(isLarge: true);
    private readonly IdleKernels _idle = new();
    private readonly KernelDemand _demand =
        new(options.Kernels ?? 1, options.KernelsMax, options.Spares, GetInitialKernels(options));

    // One item for each kernel by which the pool must grow.
    private readonly Channel<bool> _pendingStarts = Channel.CreateUnbounded<bool>();

    // Only a few replacements start at a time. Crashed kernels are reaped, counted and logged immediately, without
    // waiting for earlier replacements.
    private readonly Channel<(Task Terminated, Successor Successor)> _pendingReplacements =
        Channel.CreateUnbounded<(Task, Successor)>();

    // The regular kernels. A kernel's value becomes false when the kernel is scheduled for replacement.
    private readonly ConcurrentDictionary<KernelProcess, bool> _kernels = new();

    // Quarantine kernels, each used for one image. One more is started in advance.
    private readonly ConcurrentDictionary<KernelProcess, bool> _quarantineKernels = new();
    private readonly PrestartedKernel _prestarted = new(logger);
    private readonly CancellationTokenSource _stop = new();
    private KernelStarter? _starter;
    private Task _starting = Task.CompletedTask;
    private Task _replacing = Task.CompletedTask;
    private Task _watching = Task.CompletedTask;
    private int _missing;
    private long _idleExitAt = long.MinValue;
    private KernelProcess? _relieving;
    private volatile bool _hasUsedQuarantine;
    private bool _isRecycling;

    public IReadOnlyCollection<int> ProcessIds => [.. Alive.Select(kernel => kernel.ProcessId)];

    public int PlannedKernels => _demand.Planned;

    public string Build { get; private set; } = "unknown";

    public IReadOnlyList<string> CodecProblems { get; private set; } = [];

    private IEnumerable<KernelProcess> Alive =>
        _kernels.Where(entry => entry.Value).Select(entry => entry.Key).Concat(_quarantineKernels.Keys);

    /// <summary>Returns whether a regular kernel has recently exited unexpectedly while it had no image.</summary>
    public bool LostIdleKernelWithin(TimeSpan span) =>
        Volatile.Read(ref _idleExitAt) is not long.MinValue and var at && time.GetElapsedTime(at) <= span;

    /// <summary>Returns the number of running kernels and their total resident memory.</summary>
    public (int Count, long Bytes) GetUsage()
    {
        List<KernelProcess> alive = [.. Alive];
        if (_prestarted.Waiting is { } ahead) alive.Add(ahead);
        return (alive.Count, alive.Sum(kernel => kernel.ResidentBytes));
    }

    /// <summary>Starts the first kernels, several at a time. Disposing the supervisor cancels the startup.</summary>
    /// <exception cref="KernelStartException">
    /// A kernel failed to start, or a limit is too small. The other kernels have been stopped.
    /// </exception>
    public async Task StartAsync()
    {
        try
        {
            await (_starting = Task.Run(StartInitialKernelsAsync));
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    /// <summary>Counts an image until <see cref="EndImage"/>, and starts a kernel if the pool must grow.</summary>
    public void BeginImage()
    {
        _demand.BeginImage();
        Grow();
    }

    public void EndImage() => _demand.EndImage();

    /// <summary>Takes the first kernel that is idle, whether it has finished an image or its startup.</summary>
    /// <returns>The kernel, or null if none became available before the timeout.</returns>
    public async ValueTask<KernelProcess?> TakeAsync(TimeSpan timeout)
    {
        while (true)
        {
            if (_idle.TryTake() is not { } kernel)
            {
                using var waited = new CancellationTokenSource(timeout, time);
                using var linked = CancellationTokenSource.CreateLinkedTokenSource(waited.Token, _stop.Token);
                try
                {
                    kernel = await _idle.TakeAsync(linked.Token);
                }
                catch (OperationCanceledException)
                {
                    return null;
                }
            }
            kernel.IdleProcessors = _demand.CountIdle(options.Processors);
            if (!kernel.IsClosed) return kernel;
            Replace(kernel);
        }
    }

    /// <summary>
    /// Returns a kernel to the pool after a conversion, or recycles it if it has reached its image or memory limit.
    /// </summary>
    public void Return(KernelProcess kernel)
    {
        var spent = kernel.Conversions >= options.RecycleAfter || kernel.ResidentBytes > options.RecycleBytes;

        // Recycle only one kernel at a time, because kernels that started together reach the limit together.
        if (spent && Volatile.Read(ref _missing) == 0) Replace(kernel);
        else _idle.Add(kernel);
    }

    /// <summary>
    /// Terminates and replaces a kernel that has crashed or is due for recycling. Repeated calls have no effect.
    /// </summary>
    public void Replace(KernelProcess kernel)
    {
        if (!_kernels.TryUpdate(kernel, false, true)) return;
        _idle.TryRemove(kernel);
        if (kernel.HasExitedIdle) Volatile.Write(ref _idleExitAt, time.GetTimestamp());
        Interlocked.Increment(ref _missing);
        _pendingReplacements.Writer.TryWrite((TerminateAsync(kernel), Successor.Regular));
    }

    /// <summary>
    /// Prestarts the next kernel for <see cref="TakeQuarantineKernelAsync"/>, unless one is already available or
    /// starting.
    /// </summary>
    public void PrestartQuarantineKernel()
    {
        if (_starter is not null) _prestarted.Prepare(() => StartWithRetryAsync(_stop.Token));
    }

    /// <summary>
    /// Takes the prestarted quarantine kernel, or starts a new one. The caller must terminate the kernel after one
    /// image.
    /// </summary>
    /// <exception cref="KernelStartException">
    /// The kernel failed to start, or the supervisor is shutting down.
    /// </exception>
    public async Task<KernelProcess> TakeQuarantineKernelAsync(CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, cancellationToken);
        linked.Token.ThrowIfCancellationRequested();
        _hasUsedQuarantine = true;
        var kernel = _prestarted.Take() ?? await _starter!.StartAsync(linked.Token);
        _quarantineKernels[kernel] = true;
        if (!_stop.IsCancellationRequested) return kernel;

        // A concurrent shutdown may have missed this kernel.
        await TerminateAsync(kernel);
        throw new KernelStartException("The kernel pool is shutting down.");
    }

    /// <summary>Kills and reaps a kernel, and records its termination in the metrics and the log.</summary>
    public async Task TerminateAsync(KernelProcess kernel)
    {
        var death = await kernel.EndAsync();
        if (!_kernels.TryRemove(kernel, out _)) _quarantineKernels.TryRemove(kernel, out _);
        metrics.RecordTermination(death.Cause);
        var exit = death.Exit?.ToString() ?? "not reaped";
        if (death.Cause == KernelTerminationCause.Retired) LogRetired(kernel.ProcessId, kernel.Conversions);
        else LogDeath(kernel.ProcessId, death.Cause, exit, kernel.Conversions, death.Stderr);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();

        // The caller of StartAsync reports a failed startup.
        await _starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_replacing, _watching);
        var ahead = await _prestarted.CloseAsync();
        await Task.WhenAll(_kernels.Keys.Concat(_quarantineKernels.Keys).Append(ahead).OfType<KernelProcess>()
            .Select(kernel => kernel.EndAsync()));
        while (_pendingReplacements.Reader.TryRead(out var left)) await left.Terminated;
        _kernels.Clear();
    }

    // With kernels on demand, the service is ready as soon as it has one kernel. The spares follow.
    private static int GetInitialKernels(KernelPoolOptions options) => options.Kernels + options.Spares ?? 1;

    private async Task StartInitialKernelsAsync()
    {
        PoolSizing.Check(options);
        _starter = new KernelStarter(KernelProgram.Find(options.KernelPath), options, limits, metrics, time, logger);
        var limit = new ParallelOptions
        {
            MaxDegreeOfParallelism = options.ConcurrentStarts,
            CancellationToken = _stop.Token,
        };
        await Parallel.ForAsync(
            0, GetInitialKernels(options), limit, async (_, token) => Add(await _starter.StartAsync(token)));
        _replacing = Task.WhenAll(
            Enumerable.Range(0, options.ConcurrentReplacements).Select(_ => RunReplacementLoopAsync(_stop.Token))
                .Append(RunGrowthLoopAsync(limit)));
        // Use a dedicated thread, because a timer would wake three threads 50 times per second.
        _watching = Task.Factory.StartNew(
            RunWatchdog, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Grow();
    }

    private void Grow()
    {
        while (_demand.TryAddKernel()) _pendingStarts.Writer.TryWrite(true);
    }

    private async Task RunGrowthLoopAsync(ParallelOptions limit)
    {
        try
        {
            await Parallel.ForEachAsync(
                _pendingStarts.Reader.ReadAllAsync(_stop.Token), limit,
                async (_, token) => Add(await StartWithRetryAsync(token)));
        }
        catch (OperationCanceledException)
        {
            // The pool is shutting down.
        }
    }

    private async Task RunReplacementLoopAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var (terminated, successor) in _pendingReplacements.Reader.ReadAllAsync(cancellationToken))
            {
                await terminated;
                if (successor == Successor.Quarantine) PrestartQuarantineKernel();
                if (successor != Successor.Regular) continue;
                Add(await StartWithRetryAsync(cancellationToken));
                Interlocked.Decrement(ref _missing);
            }
        }
        catch (OperationCanceledException)
        {
            // The pool is shutting down.
        }
    }

    private async Task<KernelProcess> StartWithRetryAsync(CancellationToken cancellationToken)
    {
        for (var backoff = new Backoff(FirstBackoff, LastBackoff); ;)
        {
            TimeSpan wait;
            try
            {
                return await _starter!.StartAsync(cancellationToken);
            }
            catch (KernelStartException exception)
            {
                wait = backoff.Next();
                LogStartFailed(wait, exception);
            }
            await Task.Delay(wait, time, cancellationToken);
        }
    }

    private void Add(KernelProcess kernel)
    {
        (Build, CodecProblems) = (kernel.Hello.Build, kernel.Hello.CodecProblems);
        _kernels[kernel] = true;
        _idle.Add(kernel);
    }

    private void RunWatchdog()
    {
        var periodStart = time.GetTimestamp();
        while (!_stop.Token.WaitHandle.WaitOne(WatchInterval))
        {
            foreach (var (kernel, _) in _kernels)
            {
                if (kernel.IsClosed) Replace(kernel);
                kernel.EnforceLimits(_usual, _large);
            }
            foreach (var (kernel, _) in _quarantineKernels) kernel.EnforceLimits(_usual, _large);
            RelieveMemoryPressure();
            if (_prestarted.TakeDead() is { } dead) EndPrestartedKernel(dead, Successor.Quarantine);
            if (_isRecycling && Volatile.Read(ref _missing) == 0) _isRecycling = TryRecycleGrownKernel();
            if (time.GetElapsedTime(periodStart) < options.IdlePeriod) continue;
            periodStart = time.GetTimestamp();
            RetireIdleKernels();
            _isRecycling = true;
        }
    }

    // The largest kernels go first.
    private void RetireIdleKernels()
    {
        _demand.EndPeriod();
        foreach (var kernel in _kernels.Keys.OrderByDescending(kernel => kernel.ResidentBytes))
        {
            if (_demand.TryRemoveKernel(() => _idle.TryRemove(kernel) && _kernels.TryUpdate(kernel, false, true)))
                _pendingReplacements.Writer.TryWrite((TerminateAsync(kernel), Successor.None));
        }
        if (options.Kernels is null && !_hasUsedQuarantine && _prestarted.Take() is { } unused)
            EndPrestartedKernel(unused, Successor.None);
        _hasUsedQuarantine = false;
    }

    // Only a new process is free of pooled buffers, caches and fragmentation.
    private bool TryRecycleGrownKernel()
    {
        if (!_demand.IsIdle) return false;
        var grown = _kernels.Keys.FirstOrDefault(
            kernel => kernel.ResidentBytes > kernel.InitialBytes + IdleGrowthBytesMax && _idle.TryRemove(kernel));
        if (grown is not null) Replace(grown);
        return grown is not null;
    }

    private void EndPrestartedKernel(KernelProcess kernel, Successor successor)
    {
        _quarantineKernels[kernel] = true;
        _pendingReplacements.Writer.TryWrite((TerminateAsync(kernel), successor));
    }

    // Kills the busy kernel that uses the most memory, before the OOM killer picks another process or kills the whole
    // container.
    private void RelieveMemoryPressure()
    {
        if (_relieving is { IsClosed: false } || !options.Group.IsNearlyFull) return;
        _relieving = _kernels.Keys.Concat(_quarantineKernels.Keys).Where(kernel => kernel.IsBusy)
            .MaxBy(kernel => kernel.ResidentBytes);
        _relieving?.Kill(KernelTerminationCause.MemoryPressure);
    }

    /// <summary>The kind of kernel that is started after another has ended.</summary>
    private enum Successor
    {
        None,
        Regular,
        Quarantine,
    }

    [LoggerMessage(2001, LogLevel.Warning,
        "Kernel {ProcessId} terminated unexpectedly ({Cause}, {Exit}) after {Conversions} images; stderr: '{Stderr}'")]
    private partial void LogDeath(
        int processId, KernelTerminationCause cause, string exit, long conversions, string stderr);

    [LoggerMessage(2004, LogLevel.Debug, "Kernel {ProcessId} was retired after converting {Conversions} images")]
    private partial void LogRetired(int processId, long conversions);

    [LoggerMessage(2002, LogLevel.Error, "Could not start a kernel; retrying in {Backoff}")]
    private partial void LogStartFailed(TimeSpan backoff, Exception exception);
}
