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
internal sealed class SimKernels(
    SimProcess process, FaultModel faults, SimImageCatalog images, PoisonChecker checker, double slowness)
    : IKernelProvider, IQuarantineKernel
{
    private static readonly TimeSpan HangsFor = TimeSpan.FromSeconds(5);

    public Task<KernelCallResult> ConvertOnceAsync(ConversionRequest request) => ConvertAsync(request);

    public async Task<IQuarantineKernel?> TakeQuarantineKernelAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(process.Line.Between(20, 60), process.Time, cancellationToken);
        return this;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public async Task<KernelCallResult> ConvertAsync(ConversionRequest request)
    {
        var image = images.Find(request.Source.Span);
        process.Log($"a kernel starts {image.Hash[..6]} ({image.Kind})");
        image.Attempts++;
        var isSecond = image.Attempts % 2 == 0;
        await Task.Delay(process.Line.Between(15, 120) * slowness, process.Time);
        switch (image.Kind)
        {
            case SimImageKind.Crashes:
                RecordCrash(image);
                return CreateCrashResult(KernelTerminationCause.Signal);
            case SimImageKind.Hangs:
                await Task.Delay(HangsFor, process.Time);
                RecordCrash(image);
                return CreateCrashResult(KernelTerminationCause.Deadline);
            case SimImageKind.KillsWorkerByTurns when isSecond:
                return new(CreateOutcome(image), null, Held: true);
            case SimImageKind.KillsWorker or SimImageKind.KillsWorkerByTurns:
                RecordCrash(image);
                process.Kill("crashed by a poison image");
                return await new TaskCompletionSource<KernelCallResult>().Task;
        }
        if (!faults.KillsKernel()) return new(CreateOutcome(image), null, Held: true);
        process.Log($"the kernel converting {image.Hash[..6]} is killed externally");
        image.ExternalKills++;
        return CreateCrashResult(KernelTerminationCause.Signal);
    }

    private void RecordCrash(SimImage image) => checker.RecordCrash(
        image.Hash, process, image.IsSequential, image.Kind == SimImageKind.KillsWorkerByTurns);

    private static KernelCallResult CreateCrashResult(KernelTerminationCause cause) =>
        new(null, new KernelTermination(cause, null, ""), Held: true);

    private static ConversionOutcome CreateOutcome(SimImage image) => ConversionOutcome.From(
        new ConvertedImage(image.ExpectedResult, ImageFormat.Webp, 300, 300, 1, SimImage.Header, null), default);
}
