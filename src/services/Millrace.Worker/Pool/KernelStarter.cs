using Microsoft.Extensions.Logging;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>
/// Starts the kernels of a pool, and gives out none whose sandbox is not as demanded. Safe for any number of threads.
/// </summary>
internal sealed partial class KernelStarter(
    KernelProgram program, KernelPoolOptions options, ImageLimits limits, WorkerMetrics metrics, TimeProvider time,
    ILogger logger)
{
    private readonly KernelSettings _settings = new()
    {
        Limits = options.Held(limits),
        DataBytesMax = options.Allowance(isLarge: true).MemoryBytes * 3 / 2,
        CpuSecondsMax = (int)Math.Ceiling(options.Allowance(isLarge: true).Processor.TotalSeconds) + 10,
    };

    private int _toldIncomplete;

    /// <summary>Starts one and waits until it is warm and sandboxed.</summary>
    /// <exception cref="KernelStartException">
    /// It did not come up, or its sandbox has gaps; it is dead and reaped.
    /// </exception>
    public async Task<KernelProcess> StartAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var kernel = await KernelProcess.StartAsync(
            program, _settings, KernelEnvironment.Variables(options.FaultSwitch), options.ResultBytesMax,
            options.StartTimeout, options.Group, time, cancellationToken);
        if (kernel.Missing is { Count: > 0 } missing) await AcceptAsync(kernel, missing);
        metrics.Started(time.GetElapsedTime(start));
        return kernel;
    }

    private async Task AcceptAsync(KernelProcess kernel, IReadOnlyList<string> missing)
    {
        var list = string.Join("; ", missing);
        if (options.Sandbox == SandboxDemand.BestEffort)
        {
            if (Interlocked.Exchange(ref _toldIncomplete, 1) == 0) LogSandboxIncomplete(list);
            return;
        }
        await kernel.EndAsync();
        throw new KernelStartException(
            $"The sandbox is not complete on this machine: {list}. Mend that, or start with --sandbox=best-effort and "
            + "convert no images of strangers.");
    }

    [LoggerMessage(2003, LogLevel.Warning, "Kernels run with an incomplete sandbox, as best-effort allows: {Missing}")]
    private partial void LogSandboxIncomplete(string missing);
}
