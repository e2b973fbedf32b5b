using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Leases;

/// <summary>
/// Gives leased images their kernels: any kernel while nothing is known against them, a quarantine kernel after a
/// death, none once they are quarantined. Every death is told to the fleet before its image is answered or tried again.
/// </summary>
internal sealed class KernelScheduler(
    KernelPool pool, IKernels kernels, PoisonDetector detector, IEdgeLink link, WorkerMetrics metrics,
    TimeProvider time)
{
    private const int AttemptsMax = 2;

    /// <summary>Attempts, and judgements that changed while an image waited for one.</summary>
    private const int TurnsMax = 8;

    /// <summary>How long the next in the line waits for a success before it to be known of.</summary>
    private static readonly TimeSpan AcquittalWait = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits until an image's bytes may come. A suspect waits for its quarantine kernel before that, as the line is
    /// longer than the bytes of it should be; one that is acquitted meanwhile needs none.
    /// </summary>
    /// <returns>False when the line of quarantine kernels is full.</returns>
    /// <exception cref="OperationCanceledException">Cancelled, or timed out, while it waited.</exception>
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
    /// <param name="image">Its request is there.</param>
    /// <param name="wait">Ends waits for a kernel; what a kernel holds is finished.</param>
    /// <returns>Null when this worker cannot: its kernels were ended. The ticket goes back.</returns>
    /// <exception cref="OperationCanceledException">Cancelled, or timed out, while it waited.</exception>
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
    /// A further transform killed the kernel: it may be tried alone under the rules of every image, and also if it had
    /// too little memory, as what the others took may be why. Else that is its outcome.
    /// </summary>
    private async Task EndFurtherAsync(LeasedImage image, Turn turn)
    {
        if (turn is not { Strike: { } strike, Answer.Death: { } death }) return;
        var verdict = await detector.StoreAsync(strike, image.FurtherCases[image.Further.Count]);
        var mayGoAgain = death.MayRetry || death.Cause == KernelDeathCause.Memory;
        if (mayGoAgain && verdict == PoisonVerdict.Suspect) return;
        image.Further = [.. image.Further, ConversionOutcome.Of(death.Failure, death.Reason)];
    }

    // Stored before it is tried again or answered. What is quarantined meanwhile is not tried again.
    private async Task<bool> MayGoAgainAsync(LeasedImage image, Strike strike)
    {
        var verdict = await detector.StoreAsync(strike, image.Case);
        return image.Death!.MayRetry && image.Attempts < AttemptsMax && verdict == PoisonVerdict.Suspect;
    }

    /// <returns>Null when it was judged otherwise while it waited.</returns>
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
            // Acquitted while it waited: of a picture that many ask for, all would go alone, one after the other.
            image.Place.LeaveQuarantine();
            return null;
        }
        await using var kernel = await kernels.TakeAloneAsync(wait);
        if (kernel is null) return new Turn(Without(image, ConversionFailure.NoKernel), null);

        // A start takes long enough for another copy to die elsewhere.
        if (detector.Judge(image.Case) == PoisonVerdict.Quarantined) return null;

        // One image of one transform: whatever becomes of it, that is why.
        image.Request = image.Request! with { Further = [] };

        // Those known before it begins: what is struck meanwhile, it says nothing of.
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

        // Noted before the place is free: whoever takes it is judged with this death.
        image.Death = death;
        return new Turn(answer, detector.Note(image.Case, death, image.Request!));
    }

    // Another worker may have the memory for it: the ticket goes back for a while, and not without end.
    private static ConversionOutcome? Crowded(KernelDeath? death) => death is { Cause: KernelDeathCause.MemoryPressure }
        ? ConversionOutcome.Of(death.Failure, death.Reason)
        : null;

    // After a death there is no second kernel to be had: it is answered with the death that it caused.
    private static KernelAnswer Without(LeasedImage image, ConversionFailure refusal) => new(
        image.Death is null ? KernelPool.Refused(refusal, image.Queued) : Died(image), null, Held: false);

    private static ConversionOutcome Quarantined(LeasedImage image) => image.Death is null
        ? ConversionOutcome.Of(
            ConversionFailure.Quarantined, "The image has stopped decoders before and is quarantined.")
        : Died(image);

    private static ConversionOutcome Died(LeasedImage image) => image.Death is { } death
        ? ConversionOutcome.Of(death.Failure, death.Reason)
        : KernelPool.Refused(ConversionFailure.NoKernel, image.Queued);

    /// <summary>What a kernel made of the image, and the strike if it died of it.</summary>
    private readonly record struct Turn(KernelAnswer Answer, Strike? Strike);
}
