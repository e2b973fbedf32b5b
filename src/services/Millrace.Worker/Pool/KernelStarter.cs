using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// Starts kernels for the pool and verifies that their sandbox meets the configured requirement. Thread-safe.
/// </summary>
internal sealed partial class KernelStarter(
    KernelProgram program, KernelPoolOptions options, ImageLimits limits, WorkerMetrics metrics, TimeProvider time,
    ILogger logger)
{
    // The limit on data also counts pages that are never used. It must not be reached before the limit on resident
    // memory, because most codecs report a failed allocation like a damaged file.
    private const long UnusedDataBytesMin = 512L << 20;

    private readonly KernelSettings _settings = new()
    {
        Limits = options.GetEffectiveImageLimits(limits),
        DataBytesMax = GetDataBytesMax(options.GetKernelLimits(isLarge: true).MemoryBytes),
        CpuSecondsMax = (int)Math.Ceiling(options.GetKernelLimits(isLarge: true).Processor.TotalSeconds) + 10,
        VideoTime = options.ConversionTimeout / 2,
        Formats = options.Formats,
    };

    private ImmutableHashSet<string> _skippedCodecs = [];
    private int _hasLoggedIncomplete;
    private int _hasStarted;

    /// <summary>Starts a kernel and waits until it is warmed up and sandboxed.</summary>
    /// <exception cref="KernelStartException">
    /// The kernel failed to start, or its sandbox is incomplete. The process has been killed and reaped.
    /// </exception>
    public async Task<KernelProcess> StartAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var kernel = await StartWithWorkingCodecsAsync(cancellationToken);
        if (Interlocked.Exchange(ref _hasStarted, 1) == 0)
        {
            foreach (var problem in kernel.Hello.CodecProblems) LogCodecDisabled(problem);
        }
        if (kernel.MissingSandboxFeatures is { Count: > 0 } missing)
            await HandleIncompleteSandboxAsync(kernel, missing);
        metrics.RecordKernelStart(time.GetElapsedTime(start));
        return kernel;
    }

    // Every retry skips one more codec, which limits the number of attempts.
    private async Task<KernelProcess> StartWithWorkingCodecsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var skipped = _skippedCodecs;
            try
            {
                return await KernelProcess.StartAsync(
                    program, _settings, KernelEnvironment.GetVariables(options.FaultSwitch, skipped),
                    options.ResultBytesMax, options.StartTimeout, options.Group, time, cancellationToken);
            }
            catch (KernelStartException exception) when (FindBrokenCodec(exception) is { } name
                && !skipped.Contains(name))
            {
                if (ImmutableInterlocked.Update(ref _skippedCodecs, names => names.Add(name)))
                    LogCodecCrashed(name, exception.Message);
            }
        }
    }

    private static long GetDataBytesMax(long residentBytes) =>
        residentBytes + Math.Max(residentBytes / 2, UnusedDataBytesMin) + KernelEnvironment.StackBytes;

    // Once a kernel has started with a codec, a timeout indicates an overloaded machine, not a broken library.
    private string? FindBrokenCodec(KernelStartException exception) =>
        exception.InnerException is TimeoutException && _hasStarted == 1 ? null : exception.Codec?.Name;

    private async Task HandleIncompleteSandboxAsync(KernelProcess kernel, IReadOnlyList<string> missing)
    {
        var list = string.Join("; ", missing);
        if (IsTolerated(missing))
        {
            if (Interlocked.Exchange(ref _hasLoggedIncomplete, 1) == 0) LogSandboxIncomplete(list);
            return;
        }
        await kernel.EndAsync();
        throw new KernelStartException(
            $"The kernel sandbox is incomplete on this machine: {list}. Fix the problem or, if you process only "
            + "trusted images, start with --sandbox=best-effort or set Worker__Pool__Sandbox=BestEffort.");
    }

    // Both the kernel and the verifier begin each report about the system call filter with its name.
    private bool IsTolerated(IReadOnlyList<string> missing) => options.Sandbox switch
    {
        SandboxRequirement.BestEffort => true,
        SandboxRequirement.FilterRequired => !missing.Any(text => text.StartsWith("seccomp", StringComparison.Ordinal)),
        _ => false,
    };

    [LoggerMessage(2003, LogLevel.Warning, "Kernels are running with an incomplete sandbox (best-effort): {Missing}")]
    private partial void LogSandboxIncomplete(string missing);

    [LoggerMessage(2090, LogLevel.Warning, "{Problem} Other formats are not affected.")]
    private partial void LogCodecDisabled(string problem);

    [LoggerMessage(2091, LogLevel.Warning, "Restarting the kernel without {Codec}, which failed to load: {Reason}")]
    private partial void LogCodecCrashed(string codec, string reason);
}
