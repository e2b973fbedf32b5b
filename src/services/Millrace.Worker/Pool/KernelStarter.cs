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
    private readonly KernelSettings _settings = new()
    {
        Limits = options.GetEffectiveImageLimits(limits),
        DataBytesMax = options.GetKernelLimits(isLarge: true).MemoryBytes * 3 / 2,
        CpuSecondsMax = (int)Math.Ceiling(options.GetKernelLimits(isLarge: true).Processor.TotalSeconds) + 10,
    };

    private int _hasLoggedIncomplete;

    /// <summary>Starts a kernel and waits until it is warmed up and sandboxed.</summary>
    /// <exception cref="KernelStartException">
    /// The kernel failed to start, or its sandbox is incomplete. The process has been killed and reaped.
    /// </exception>
    public async Task<KernelProcess> StartAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var kernel = await KernelProcess.StartAsync(
            program, _settings, KernelEnvironment.GetVariables(options.FaultSwitch), options.ResultBytesMax,
            options.StartTimeout, options.Group, time, cancellationToken);
        if (kernel.MissingSandboxFeatures is { Count: > 0 } missing)
            await HandleIncompleteSandboxAsync(kernel, missing);
        metrics.RecordKernelStart(time.GetElapsedTime(start));
        return kernel;
    }

    private async Task HandleIncompleteSandboxAsync(KernelProcess kernel, IReadOnlyList<string> missing)
    {
        var list = string.Join("; ", missing);
        if (options.Sandbox == SandboxRequirement.BestEffort)
        {
            if (Interlocked.Exchange(ref _hasLoggedIncomplete, 1) == 0) LogSandboxIncomplete(list);
            return;
        }
        await kernel.EndAsync();
        throw new KernelStartException(
            $"The kernel sandbox is incomplete on this machine: {list}. Fix the problem or, if you process only "
            + "trusted images, start with --sandbox=best-effort.");
    }

    [LoggerMessage(2003, LogLevel.Warning, "Kernels are running with an incomplete sandbox (best-effort): {Missing}")]
    private partial void LogSandboxIncomplete(string missing);
}
