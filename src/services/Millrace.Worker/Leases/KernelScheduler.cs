using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Leases;

/// <summary>
/// Assigns leased images to kernels. An image with no recorded crashes runs in any kernel. An image that may have
/// caused a crash runs alone in a quarantine kernel, and a quarantined image is rejected. Each crash is reported to the
/// poison ledger before the image is retried or a response is sent.
/// </summary>
internal sealed class KernelScheduler(
    KernelPool pool, IKernelProvider kernels, PoisonDetector detector, IEdgeLink link, WorkerMetrics metrics,
    TimeProvider time)
{
    private const int AttemptsMax = 2;

    /// <summary>
    /// Maximum number of times an image is scheduled. Scheduling repeats after a crash, and when the image's status in
    /// the poison ledger changes while the image waits for a kernel.
    /// </summary>
    private const int RoundsMax = 8;

    /// <summary>
    /// Maximum time that the next image in the quarantine queue waits for the ledger to record that a crash no longer
    /// counts against the previous image.
    /// </summary>
    private static readonly TimeSpan AcquittalWait = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits until the source image may be fetched. An image that may cause a crash first waits for a quarantine slot,
    /// so that images in the quarantine queue do not occupy memory. If its recorded crashes are withdrawn during that
    /// wait, the image uses a regular slot instead.
    /// </summary>
    /// <returns>False if the quarantine queue is full.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled or timed out.</exception>
    public async Task<bool> EnterAsync(LeasedImage image)
    {
        if (detector.GetVerdict(image.Suspect) == PoisonVerdict.Suspect)
        {
            image.Slot.Pause();
            if (!await image.Slot.TryEnterQuarantineAsync()) return false;
            if (detector.GetVerdict(image.Suspect) != PoisonVerdict.Clear) return true;
            image.Slot.LeaveQuarantine();
            image.Slot.Resume();
        }
        await image.Slot.AcquireMemorySlotAsync();
        return true;
    }

    /// <summary>Converts an image that has been fetched.</summary>
    /// <param name="image">The image. Its <see cref="LeasedImage.Request"/> must be set.</param>
    /// <param name="wait">Cancels waits for a kernel. A conversion that is already running is finished.</param>
    /// <returns>Null if the worker stopped the kernel, in which case the ticket must be requeued.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled or timed out.</exception>
    public async Task<ConversionOutcome?> ConvertAsync(LeasedImage image, CancellationToken wait)
    {
        if (await ConvertWithRetriesAsync(image, wait) is not { } outcome) return null;
        var timed = outcome with { Timing = image.Timing };
        if (image.Attempts > 0) metrics.RecordConversion(timed);
        foreach (var further in image.Further.OfType<ConversionOutcome>()) metrics.RecordConversion(further);
        return timed;
    }

    private async Task<ConversionOutcome?> ConvertWithRetriesAsync(LeasedImage image, CancellationToken wait)
    {
        if (pool.CheckSizeLimit(image.Request!) is { } refused) return refused;
        for (var turn = 0; turn < RoundsMax; turn++)
        {
            var verdict = detector.GetVerdict(image.Suspect);
            if (verdict == PoisonVerdict.Quarantined) return CreateQuarantinedOutcome(image);
            var isClear = verdict == PoisonVerdict.Clear && !image.Slot.IsQuarantined;
            var answer = isClear
                ? await ConvertInRegularKernelAsync(image)
                : await ConvertInQuarantineAsync(image, wait);
            if (answer is not { } taken) continue;
            if (taken.Answer.Outcome is { } outcome)
            {
                await HandleAdditionalTransformCrashAsync(image, taken);
                return outcome;
            }
            if (taken.Strike is null) return GetMemoryPressureOutcome(taken.Answer.Death);
            if (!await StoreStrikeAndCheckRetryAsync(image, taken.Strike)) return CreateCrashOutcome(image);
        }
        return CreateCrashOutcome(image);
    }

    /// <summary>
    /// Handles a crash on one of the additional transforms. The transform may be retried on its own under the usual
    /// rules, and also after an out-of-memory failure, which the other transforms may have caused. Otherwise the crash
    /// becomes the transform's outcome.
    /// </summary>
    private async Task HandleAdditionalTransformCrashAsync(LeasedImage image, KernelAttempt turn)
    {
        if (turn is not { Strike: { } strike, Answer.Death: { } death }) return;
        var verdict = await detector.StoreAsync(strike, image.AdditionalSuspects[image.Further.Count]);
        var mayGoAgain = death.MayRetry || death.Cause == KernelTerminationCause.Memory;
        if (mayGoAgain && verdict == PoisonVerdict.Suspect) return;
        image.Further = [.. image.Further, ConversionOutcome.From(death.Failure, death.Reason)];
    }

    // Records the crash in the poison ledger before any retry or response. An image that has been quarantined in the
    // meantime is not retried.
    private async Task<bool> StoreStrikeAndCheckRetryAsync(LeasedImage image, Strike strike)
    {
        var verdict = await detector.StoreAsync(strike, image.Suspect);
        return image.Crash!.MayRetry && image.Attempts < AttemptsMax && verdict == PoisonVerdict.Suspect;
    }

    /// <summary>
    /// Converts the image in a regular kernel. Returns null if the image's status in the poison ledger changed during
    /// the wait.
    /// </summary>
    private async Task<KernelAttempt?> ConvertInRegularKernelAsync(LeasedImage image)
    {
        var start = time.GetTimestamp();
        using var kernel = await image.Slot.AcquireKernelSlotAsync(image.IsBrief, image.IsJobStarted);
        if (detector.GetVerdict(image.Suspect) != PoisonVerdict.Clear) return null;
        return await RunConversionAsync(image, kernels.ConvertOnceAsync, start);
    }

    private async Task<KernelAttempt?> ConvertInQuarantineAsync(LeasedImage image, CancellationToken wait)
    {
        var start = time.GetTimestamp();
        if (!await image.Slot.TryEnterQuarantineAsync())
            return new KernelAttempt(CreateUnavailableResult(image, ConversionFailure.QueueFull), null);
        var verdict = detector.GetVerdict(image.Suspect);
        if (verdict == PoisonVerdict.Quarantined) return null;
        if (verdict == PoisonVerdict.Clear && image.Crash is null)
        {
            // The crashes recorded against the image were withdrawn during the wait. Release the quarantine slot,
            // because otherwise all requests for a popular image would run sequentially.
            image.Slot.LeaveQuarantine();
            return null;
        }
        await using var kernel = await kernels.TakeQuarantineKernelAsync(wait);
        if (kernel is null) return new KernelAttempt(CreateUnavailableResult(image, ConversionFailure.NoKernel), null);

        // While the kernel was starting, the same image may have crashed a kernel on another worker.
        if (detector.GetVerdict(image.Suspect) == PoisonVerdict.Quarantined) return null;

        // Run only one transform, so that a crash can be attributed to it.
        image.Request = image.Request! with { Further = [] };

        // A successful conversion can withdraw only the crashes that were recorded before the conversion started.
        var losses = detector.GetLiftableStrikes(image.Suspect);
        var turn = await RunConversionAsync(image, kernel.ConvertAsync, start);
        if (turn.Answer.Outcome?.Image is not null && image.Crash is null or { IsExternalKill: true })
        {
            image.Slot.KeepQuarantineUntil(Task.WhenAny(
                detector.AcquitAsync(losses), Task.Delay(AcquittalWait, time, CancellationToken.None)));
        }
        return turn;
    }

    private async Task<KernelAttempt> RunConversionAsync(
        LeasedImage image, Func<ConversionRequest, Task<KernelCallResult>> convert, long waitedFrom)
    {
        var queued = time.GetElapsedTime(waitedFrom);
        image.Queued += queued;
        metrics.RecordQueueWait(queued);

        if (image.Starting is { } starting) await starting();
        else await link.NotifyStartedAsync(image.Ticket);
        using var span = WorkerActivities.StartKernelActivity();
        var start = time.GetTimestamp();
        var answer = await convert(image.Request!);
        image.RecordResult(answer, time.GetElapsedTime(start));
        if (answer.Death is not { } death || !answer.Held || death.IsCausedByService)
            return new KernelAttempt(answer, null);
        if (answer.Outcome is not null)
        {
            var culprit = image.AdditionalSuspects[image.Further.Count];
            return new KernelAttempt(answer, detector.RecordStrike(culprit, death, image.Request!));
        }

        // Record the crash before the slot is released, so that the crash is taken into account when the next image is
        // checked.
        image.Crash = death;
        return new KernelAttempt(answer, detector.RecordStrike(image.Suspect, death, image.Request!));
    }

    // Memory pressure is reported as a full queue. The ticket is then requeued, a limited number of times, so that a
    // worker with more free memory can take it.
    private static ConversionOutcome? GetMemoryPressureOutcome(KernelTermination? death) =>
        death is { Cause: KernelTerminationCause.MemoryPressure }
        ? ConversionOutcome.From(death.Failure, death.Reason)
        : null;

    // If no kernel is available for the retry after a crash, the original crash is reported.
    private static KernelCallResult CreateUnavailableResult(LeasedImage image, ConversionFailure refusal) => new(
        image.Crash is null ? KernelPool.CreateRejection(refusal, image.Queued) : CreateCrashOutcome(image), null,
        Held: false);

    private static ConversionOutcome CreateQuarantinedOutcome(LeasedImage image) => image.Crash is null
        ? ConversionOutcome.From(
            ConversionFailure.Quarantined, "The image is quarantined because it previously crashed the decoder.")
        : CreateCrashOutcome(image);

    private static ConversionOutcome CreateCrashOutcome(LeasedImage image) => image.Crash is { } death
        ? ConversionOutcome.From(death.Failure, death.Reason)
        : KernelPool.CreateRejection(ConversionFailure.NoKernel, image.Queued);

    /// <summary>The result of one kernel call, and the crash record if the image crashed the kernel.</summary>
    private readonly record struct KernelAttempt(KernelCallResult Answer, Strike? Strike);
}
