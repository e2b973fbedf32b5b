using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Simulation.Clockwork;
using Millrace.Simulation.Judging;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Simulation.Ports;

/// <summary>
/// A worker's simulated kernels. Conversions take virtual time, and poison images or injected faults crash them.
/// </summary>
internal sealed class SimKernels(
    SimProcess process, Weather faults, Pictures images, PoisonJudge checker, double slowness)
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
        process.Say($"a kernel starts {image.Hash[..6]} ({image.Kind})");
        image.Tries++;
        var isSecond = image.Tries % 2 == 0;
        await Task.Delay(process.Line.Between(15, 120) * slowness, process.Time);
        switch (image.Kind)
        {
            case PictureKind.Crashes:
                Killed(image);
                return Dead(KernelTerminationCause.Signal);
            case PictureKind.Hangs:
                await Task.Delay(HangsFor, process.Time);
                Killed(image);
                return Dead(KernelTerminationCause.Deadline);
            case PictureKind.KillsWorkerByTurns when isSecond:
                return new(Made(image), null, Held: true);
            case PictureKind.KillsWorker or PictureKind.KillsWorkerByTurns:
                Killed(image);
                process.Kill("crashed by a poison image");
                return await new TaskCompletionSource<KernelCallResult>().Task;
        }
        if (!faults.KillsKernel()) return new(Made(image), null, Held: true);
        process.Say($"the kernel converting {image.Hash[..6]} is killed externally");
        image.Blamed++;
        return Dead(KernelTerminationCause.Signal);
    }

    private void Killed(Picture image) => checker.Killed(
        image.Hash, process, image.InTurn, image.Kind == PictureKind.KillsWorkerByTurns);

    private static KernelCallResult Dead(KernelTerminationCause cause) =>
        new(null, new KernelTermination(cause, null, ""), Held: true);

    private static ConversionOutcome Made(Picture image) => ConversionOutcome.From(
        new ConvertedImage(image.Made, ImageFormat.Webp, 300, 300, 1, Picture.Header, null), default);
}
