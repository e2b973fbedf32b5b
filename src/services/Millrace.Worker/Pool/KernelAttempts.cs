using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Pool;

/// <summary>Measures the kernel calls of one conversion, and retries once if a kernel dies. Not thread-safe.</summary>
internal sealed class KernelAttempts(TimeProvider time)
{
    /// <summary>The totals of all calls so far.</summary>
    public ConversionTiming Timing { get; private set; }

    /// <summary>The CPU time that kernels have spent on the image.</summary>
    public TimeSpan CpuTime { get; private set; }

    /// <summary>Whether the first attempt has failed.</summary>
    public bool IsRetry { get; private set; }

    /// <summary>Runs an attempt, and a second one if the kernel terminated without an outcome.</summary>
    /// <param name="attempt">Selects a kernel and passes it to <see cref="CallAsync"/>, or rejects the image.</param>
    public async Task<KernelCallResult> RunAsync(Func<Task<KernelCallResult>> attempt)
    {
        var result = await attempt();
        IsRetry = result is { Outcome: null, Death.MayRetry: true };
        return IsRetry ? await attempt() : result;
    }

    /// <summary>Calls a kernel and adds the call to the totals.</summary>
    /// <param name="queued">How long the image waited for this kernel.</param>
    public async Task<KernelCallResult> CallAsync(
        Func<ConversionRequest, Task<KernelCallResult>> kernel, ConversionRequest request, TimeSpan queued)
    {
        var start = time.GetTimestamp();
        var result = await kernel(request);

        // Each additional transform has its own timing.
        var converted = request.Further.Count > 0 && result.Outcome is { } first
            ? first.Timing.Converted
            : time.GetElapsedTime(start) - result.Waited;
        queued += result.Waited;
        Timing = new(Timing.Queued + queued, Timing.Converted + converted, Timing.Attempts + (result.Held ? 1 : 0));
        CpuTime += result.CpuTime;
        return result;
    }

    /// <summary>Returns a result's outcome or failure, with the timing of all attempts.</summary>
    public ConversionOutcome GetOutcome(KernelCallResult result) =>
        (result.Outcome ?? ConversionOutcome.From(result.Death!.Failure, result.Death.Reason)) with { Timing = Timing };
}
