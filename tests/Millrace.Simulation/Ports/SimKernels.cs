using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.VirtualTime;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Simulation.Ports;

/// <summary>
/// A worker's simulated kernels. Conversions take virtual time, and poison images or injected faults crash them.
/// </summary>
/// <param name="conversionMs">The range of a conversion's duration.</param>
internal sealed class SimKernels(
    SimProcess process, FaultModel faults, SimImageCatalog images, PoisonChecker checker,
    (double From, double To) conversionMs) : IKernelProvider
{
    private const int SignalSegfault = 11;
    private static readonly TimeSpan HangsFor = TimeSpan.FromSeconds(5);

    /// <summary>The factor by which conversions take longer than usual.</summary>
    public double Slowness { get; set; } = 1;

    /// <summary>The number of following conversions that occupy their kernel for its whole time limit.</summary>
    public int StallsLeft { get; set; }

    public Task<KernelCallResult> ConvertOnceAsync(ConversionRequest request) =>
        ConvertAsync(request, new TaskCompletionSource().Task);

    public async Task<IQuarantineKernel?> TakeQuarantineKernelAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(process.Line.Between(20, 60), process.Time, cancellationToken);
        return new QuarantineKernel(this);
    }

    private async Task<KernelCallResult> ConvertAsync(ConversionRequest request, Task stopped)
    {
        var image = images.Find(request.Source.Span);
        process.Log($"a kernel starts {image.Hash[..6]} ({image.Kind})");
        image.Attempts++;
        var isSecond = image.Attempts % 2 == 0;
        if (StallsLeft > 0)
        {
            StallsLeft--;
            await Task.Delay(new KernelPoolOptions().ConversionTimeout, process.Time);
        }
        await Task.Delay(process.Line.Between(conversionMs.From, conversionMs.To) * Slowness, process.Time);
        switch (image.Kind)
        {
            case SimImageKind.Crashes:
                checker.RecordCrash(image, process);
                return CreateCrashResult(KernelTerminationCause.Signal, SignalSegfault);
            case SimImageKind.Spins or SimImageKind.Hangs:
#pragma warning disable CA2027 // The timer is virtual, and ends with the simulation.
                if (await Task.WhenAny(stopped, Task.Delay(HangsFor, process.Time)) == stopped)
#pragma warning restore CA2027
                    return CreateCrashResult(KernelTerminationCause.Retired);
                checker.RecordCrash(image, process);
                return CreateCrashResult(image.Kind == SimImageKind.Spins
                    ? KernelTerminationCause.Deadline
                    : KernelTerminationCause.Stalled);
            case SimImageKind.KillsWorkerByTurns when isSecond:
                return new(CreateOutcome(image), null, Held: true);
            case SimImageKind.KillsWorker or SimImageKind.KillsWorkerByTurns:
                checker.RecordCrash(image, process);
                process.Kill("crashed by a poison image");
                return await new TaskCompletionSource<KernelCallResult>().Task;
        }
        if (!faults.KillsKernel()) return new(CreateOutcome(image), null, Held: true);
        process.Log($"the kernel converting {image.Hash[..6]} is killed externally or stalls");
        image.Interruptions++;
        return CreateCrashResult(
            process.Line.Hits(0.5) ? KernelTerminationCause.Signal : KernelTerminationCause.Stalled);
    }

    private static KernelCallResult CreateCrashResult(KernelTerminationCause cause, int signal = Posix.SignalKill) =>
        new(null, new KernelTermination(cause, new ChildExit(signal, 0), ""), Held: true);

    private static ConversionOutcome CreateOutcome(SimImage image) => ConversionOutcome.From(
        new ConvertedImage(image.ExpectedResult, ImageFormat.Webp, 300, 300, 1, SimImage.Header, null), default);

    private sealed class QuarantineKernel(SimKernels kernels) : IQuarantineKernel
    {
        private readonly TaskCompletionSource _stopped = new();

        public Task<KernelCallResult> ConvertAsync(ConversionRequest request) =>
            kernels.ConvertAsync(request, _stopped.Task);

        public void Stop() => _stopped.TrySetResult();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
