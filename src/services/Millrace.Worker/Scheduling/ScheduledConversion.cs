using Millrace.Core.Poison;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;
using Millrace.Worker.Poison;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Scheduling;

/// <summary>
/// Runs one conversion in the kind of kernel that its poison verdict requires. If the kernel dies, the strike is stored
/// and the conversion is retried in isolation. Only a crash in isolation is reported as the image's fault.
/// </summary>
internal sealed class ScheduledConversion(
    KernelWork work, KernelSlot slot, IKernelProvider kernels, PoisonDetector detector, WorkerMetrics metrics,
    TimeProvider time, CancellationToken stopping)
{
    // How often an attempt may start again because the verdict has changed or a confirmation was cut short.
    private const int RestartsMax = 8;

    // How long the next image in the quarantine queue waits for the ledger to store this image's acquittal.
    private static readonly TimeSpan AcquittalWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ConfirmationWait = TimeSpan.FromSeconds(10);

    private readonly KernelAttempts _attempts = new(time);
    private bool _isConfirming = work.IsConfirming;

    private bool IsConfirmed => detector.GetStatus(work.Suspect).IsConfirmed;

    public async Task<KernelWorkResult> RunAsync()
    {
        var result = await _attempts.RunAsync(AttemptAsync);
        var mustRequeue = result is { Outcome: null, Death: { } death } && (!result.Held || death.IsCausedByService);
        return new(mustRequeue ? null : _attempts.GetOutcome(result))
        {
            Further = result.Further,
            CpuTime = _attempts.CpuTime,
            IsConfirming = _isConfirming,
        };
    }

    private async Task<KernelCallResult> AttemptAsync()
    {
        for (var restart = 0; restart < RestartsMax; restart++)
        {
            var step = Advance();
            if (step.Action == PoisonAction.Wait)
            {
                await slot.WaitWithoutSlotAsync(WaitForConfirmationAsync);
                step = Advance();
            }
            var call = await (step.Action switch
            {
                PoisonAction.RunRegular => CallRegularKernelAsync(),
                PoisonAction.RunIsolated => CallQuarantineKernelAsync(),
                _ => RejectAsync(step.Status),
            });
            if (call is not null && !MustRestart(call.Result)) return await FinishAsync(call);
        }
        return Reject(ConversionFailure.NoKernel).Result;
    }

    /// <summary>Takes the next step. Call this after every wait, because the ledger may have changed.</summary>
    private PoisonStep Advance()
    {
        var step = PoisonStep.Decide(
            detector.GetStatus(work.Suspect), _isConfirming, _attempts.IsRetry, stopping.IsCancellationRequested);
        _isConfirming = step.IsConfirming;
        return step;
    }

    // Strikes that become too old to need a confirmation cause no change, so that is noticed only at the timeout.
    private async Task WaitForConfirmationAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ConfirmationWait, time);
        using var until = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping, cancellationToken);
        await detector.WaitUntilAsync(() => Advance().Action != PoisonAction.Wait, until.Token);
    }

    private bool MustRestart(KernelCallResult result) => result switch
    {
        { Outcome: null, Death.Cause: KernelTerminationCause.Retired } => IsConfirmed,

        // A requeued ticket would not confirm the strike. The image would stay unconfirmed, and then run once per edge.
        { Held: false, Death.IsExternalKill: true } or { Outcome.Failure: ConversionFailure.NoKernel } =>
            _isConfirming && slot.IsQuarantined,
        _ => false,
    };

    private async Task<KernelCall?> RejectAsync(PoisonStatus status)
    {
        await detector.ReportAsync(status);
        return new(KernelCallResult.From(status.GetRejection()), null);
    }

    /// <returns>Null if the verdict changed during the wait.</returns>
    private async Task<KernelCall?> CallRegularKernelAsync()
    {
        var start = time.GetTimestamp();
        if (slot.IsQuarantined) slot.LeaveQuarantine();
        using var permit = await slot.AcquireKernelSlotAsync(work.IsBrief, work.IsJobStarted);
        return Advance() is { Action: PoisonAction.RunRegular, Status: var status }
            ? await CallAsync(kernels.ConvertOnceAsync, work.Request, status, start)
            : null;
    }

    /// <returns>Null if the verdict changed during the wait.</returns>
    private async Task<KernelCall?> CallQuarantineKernelAsync()
    {
        var start = time.GetTimestamp();

        // Other requests wait for the confirmation, so it continues after the client's deadline.
        if (!await slot.TryEnterQuarantineAsync(_isConfirming ? stopping : null))
            return Reject(ConversionFailure.QueueFull);
        if (Advance().Action != PoisonAction.RunIsolated) return null;
        await using var kernel = await kernels.TakeQuarantineKernelAsync(stopping);
        if (kernel is null) return Reject(ConversionFailure.NoKernel);
        if (Advance() is not { Action: PoisonAction.RunIsolated, Status: var status }) return null;

        // Run only one transform, so that a crash can be attributed to it.
        var call = await CallAsync(
            request => ConvertUntilConfirmedAsync(kernel, request), work.Request with { Further = [] }, status, start);
        if (call.Result.Outcome?.Image is not null)
        {
            slot.KeepQuarantineUntil(Task.WhenAny(
                detector.AcquitAsync(status), Task.Delay(AcquittalWait, time, CancellationToken.None)));
        }
        return call;
    }

    // A slow image can be isolated on several workers at once. The first result frees the other quarantine slots.
    private async Task<KernelCallResult> ConvertUntilConfirmedAsync(IQuarantineKernel kernel, ConversionRequest request)
    {
        using var finished = new CancellationTokenSource();
        var converting = kernel.ConvertAsync(request);
        var confirmed = detector.WaitUntilAsync(() => IsConfirmed, finished.Token);
        if (await Task.WhenAny(converting, confirmed) == confirmed) kernel.Stop();
        finished.Cancel();
        return await converting;
    }

    // A strike is recorded before the slot is released, so that the next image's verdict includes it.
    private async Task<KernelCall> CallAsync(
        Func<ConversionRequest, Task<KernelCallResult>> kernel, ConversionRequest request, PoisonStatus status,
        long waitingSince)
    {
        var queued = time.GetElapsedTime(waitingSince);
        metrics.RecordQueueWait(queued);
        var further = work.FurtherSuspects.Select(each => detector.GetStatus(each) with { Verdict = status.Verdict })
            .ToList();
        await work.OnStarting();
        using var span = WorkerActivities.StartKernelActivity();
        var result = await _attempts.CallAsync(kernel, request, queued);
        if (result is not { Held: true, Death: { IsCausedByService: false } death }) return new(result, null);
        var failed = result.Outcome is null ? status : further[result.Further.Count];
        return new(result, detector.RecordStrike(failed, death, request, stopping.IsCancellationRequested));
    }

    // Stores the strike, and gives the result an outcome if it must not be retried here. Memory pressure is reported as
    // a full queue, so that a worker with more free memory gets the ticket.
    private async Task<KernelCallResult> FinishAsync(KernelCall call)
    {
        if (call.Strike is { } strike) _isConfirming |= await detector.StoreAsync(strike);
        var isFinal = call.Strike is { Cause: not CrashCause.Killed, Attempt.IsIsolated: true }
            || call.Result.Death?.Cause == KernelTerminationCause.MemoryPressure;
        return isFinal ? call.Result with { Outcome = _attempts.GetOutcome(call.Result) } : call.Result;
    }

    private static KernelCall Reject(ConversionFailure failure) =>
        new(KernelCallResult.From(KernelPool.CreateRejection(failure, TimeSpan.Zero)), null);

    private sealed record KernelCall(KernelCallResult Result, Strike? Strike);
}
