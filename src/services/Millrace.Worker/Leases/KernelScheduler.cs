using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Leases;

/// <summary>
/// Assigns leased images to kernels. An image without strikes runs in any kernel, a suspect image runs in a quarantine
/// kernel, and a quarantined image is rejected. Each crash is reported to the poison ledger before the image is retried
/// or a response is sent.
/// </summary>
internal sealed class KernelScheduler(
    KernelPool pool, IKernels kernels, PoisonDetector detector, IEdgeLink link, WorkerMetrics metrics,
    TimeProvider time)
{
    private const int AttemptsMax = 2;

    /// <summary>
    /// Maximum number of scheduling rounds, counting both attempts and verdict changes during a wait.
    /// </summary>
    private const int TurnsMax = 8;

    /// <summary>Maximum time that the next image in the quarantine queue waits for an acquittal to be stored.</summary>
    private static readonly TimeSpan AcquittalWait = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits until the source image may be fetched. A suspect image first waits for a quarantine slot, so that images
    /// in the quarantine queue do not occupy memory. An image that is acquitted during that wait uses a regular slot
    /// instead.
    /// </summary>
    /// <returns>False if the quarantine queue is full.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled or timed out.</exception>
    public async Task<bool> EnterAsync(LeasedImage image)
    {
        if (detector.Judge(image.Case) == PoisonVerdict.Suspect)
        {
            image.Place.Pause();
            if (!await image.Place.QuarantineAsync()) return false;
            if (detector.Judge(image.Case) != PoisonVerdict.Clear) return true;
            image.Place.LeaveQuarantine();
            image.Place.Resume();
        }
        await image.Place.HoldBytesAsync();
        return true;
    }

    /// <summary>Converts an image that has been fetched.</summary>
    /// <param name="image">The image. Its <see cref="LeasedImage.Request"/> must be set.</param>
    /// <param name="wait">Cancels waits for a kernel. A conversion that is already running is finished.</param>
    /// <returns>Null if the worker stopped the kernel, in which case the ticket must be requeued.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled or timed out.</exception>
    public async Task<ConversionOutcome?> ConvertAsync(LeasedImage image, CancellationToken wait)
    {
        if (await TurnAsync(image, wait) is not { } outcome) return null;
        var timed = outcome with { Timing = image.Timing };
        if (image.Attempts > 0) metrics.Converted(timed);
        foreach (var further in image.Further.OfType<ConversionOutcome>()) metrics.Converted(further);
        return timed;
    }

    private async Task<ConversionOutcome?> TurnAsync(LeasedImage image, CancellationToken wait)
    {
        if (pool.BytesRefusal(image.Request!) is { } refused) return refused;
        for (var turn = 0; turn < TurnsMax; turn++)
        {
            var verdict = detector.Judge(image.Case);
            if (verdict == PoisonVerdict.Quarantined) return Quarantined(image);
            var isClear = verdict == PoisonVerdict.Clear && !image.Place.IsQuarantined;
            var answer = isClear ? await OrdinaryAsync(image) : await AloneAsync(image, wait);
            if (answer is not { } taken) continue;
            if (taken.Answer.Outcome is { } outcome)
            {
                await EndFurtherAsync(image, taken);
                return outcome;
            }
            if (taken.Strike is null) return Crowded(taken.Answer.Death);
            if (!await MayGoAgainAsync(image, taken.Strike)) return Died(image);
        }
        return Died(image);
    }

    /// <summary>
    /// Handles a crash on one of the additional transforms. The transform may be retried on its own under the usual
    /// rules, and also after an out-of-memory failure, which the other transforms may have caused. Otherwise the crash
    /// becomes the transform's outcome.
    /// </summary>
    private async Task EndFurtherAsync(LeasedImage image, Turn turn)
    {
        if (turn is not { Strike: { } strike, Answer.Death: { } death }) return;
        var verdict = await detector.StoreAsync(strike, image.FurtherCases[image.Further.Count]);
        var mayGoAgain = death.MayRetry || death.Cause == KernelDeathCause.Memory;
        if (mayGoAgain && verdict == PoisonVerdict.Suspect) return;
        image.Further = [.. image.Further, ConversionOutcome.Of(death.Failure, death.Reason)];
    }

    // Stores the strike before any retry or response. An image that has been quarantined in the meantime is not
    // retried.
    private async Task<bool> MayGoAgainAsync(LeasedImage image, Strike strike)
    {
        var verdict = await detector.StoreAsync(strike, image.Case);
        return image.Death!.MayRetry && image.Attempts < AttemptsMax && verdict == PoisonVerdict.Suspect;
    }

    /// <summary>Converts the image in a regular kernel. Returns null if the verdict changed during the wait.</summary>
    private async Task<Turn?> OrdinaryAsync(LeasedImage image)
    {
        var start = time.GetTimestamp();
        using var kernel = await image.Place.HoldKernelAsync(image.IsBrief, image.IsBegun);
        if (detector.Judge(image.Case) != PoisonVerdict.Clear) return null;
        return await HandAsync(image, kernels.ConvertOnceAsync, start);
    }

    private async Task<Turn?> AloneAsync(LeasedImage image, CancellationToken wait)
    {
        var start = time.GetTimestamp();
        if (!await image.Place.QuarantineAsync())
            return new Turn(Without(image, ConversionFailure.QueueFull), null);
        var verdict = detector.Judge(image.Case);
        if (verdict == PoisonVerdict.Quarantined) return null;
        if (verdict == PoisonVerdict.Clear && image.Death is null)
        {
            // The image was acquitted during the wait. Leave quarantine, or all requests for a popular image would run
            // sequentially.
            image.Place.LeaveQuarantine();
            return null;
        }
        await using var kernel = await kernels.TakeAloneAsync(wait);
        if (kernel is null) return new Turn(Without(image, ConversionFailure.NoKernel), null);

        // While the kernel was starting, the same image may have crashed a kernel on another worker.
        if (detector.Judge(image.Case) == PoisonVerdict.Quarantined) return null;

        // Run only one transform, so that a crash can be attributed to it.
        image.Request = image.Request! with { Further = [] };

        // A success can lift only the strikes that were known before the conversion started.
        var losses = detector.Losses(image.Case);
        var turn = await HandAsync(image, kernel.ConvertAsync, start);
        if (turn.Answer.Outcome?.Image is not null && image.Death is null or { IsByOthers: true })
        {
            image.Place.KeepQuarantineUntil(Task.WhenAny(
                detector.AcquitAsync(losses), Task.Delay(AcquittalWait, time, CancellationToken.None)));
        }
        return turn;
    }

    private async Task<Turn> HandAsync(
        LeasedImage image, Func<ConversionRequest, Task<KernelAnswer>> convert, long waitedFrom)
    {
        var queued = time.GetElapsedTime(waitedFrom);
        image.Queued += queued;
        metrics.Waited(queued);

        if (image.Starting is { } starting) await starting();
        else await link.StartedAsync(image.Ticket);
        using var span = WorkerActivities.Kernel();
        var start = time.GetTimestamp();
        var answer = await convert(image.Request!);
        image.Note(answer, time.GetElapsedTime(start));
        if (answer.Death is not { } death || !answer.Held || death.IsOurs)
            return new Turn(answer, null);
        if (answer.Outcome is not null)
        {
            var culprit = image.FurtherCases[image.Further.Count];
            return new Turn(answer, detector.Note(culprit, death, image.Request!));
        }

        // Record the crash before the slot is released, so that the verdict for the next image includes it.
        image.Death = death;
        return new Turn(answer, detector.Note(image.Case, death, image.Request!));
    }

    // Memory pressure is reported as a full queue, so the ticket is requeued a limited number of times for a worker
    // that may have more free memory.
    private static ConversionOutcome? Crowded(KernelDeath? death) => death is { Cause: KernelDeathCause.MemoryPressure }
        ? ConversionOutcome.Of(death.Failure, death.Reason)
        : null;

    // If no kernel is available for the retry after a crash, the original crash is reported.
    private static KernelAnswer Without(LeasedImage image, ConversionFailure refusal) => new(
        image.Death is null ? KernelPool.Refused(refusal, image.Queued) : Died(image), null, Held: false);

    private static ConversionOutcome Quarantined(LeasedImage image) => image.Death is null
        ? ConversionOutcome.Of(
            ConversionFailure.Quarantined, "The image is quarantined because it previously crashed the decoder.")
        : Died(image);

    private static ConversionOutcome Died(LeasedImage image) => image.Death is { } death
        ? ConversionOutcome.Of(death.Failure, death.Reason)
        : KernelPool.Refused(ConversionFailure.NoKernel, image.Queued);

    /// <summary>The result of one kernel call, and the strike if the image crashed the kernel.</summary>
    private readonly record struct Turn(KernelAnswer Answer, Strike? Strike);
}
