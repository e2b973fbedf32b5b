using Millrace.Core.Poison;
using Millrace.Worker.Poison;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Scheduling;

/// <summary>Assigns the images of synchronous requests and jobs to kernels. Thread-safe.</summary>
internal sealed class KernelScheduler(
    KernelPool pool, IKernelProvider kernels, PoisonDetector detector, WorkerMetrics metrics, TimeProvider time)
{
    /// <summary>
    /// Lets the ledger alone decide about a ticket that has already been requeued and would have to wait for isolation.
    /// A ticket keeps its flag after its strike is lifted, and a poison image can occupy a quarantine slot for minutes.
    /// </summary>
    public PoisonSuspect DropStaleFlag(PoisonSuspect suspect, int deliveries, KernelSlot slot) =>
        deliveries > 1 && slot.IsQuarantineBusy && detector.IsLedgerCurrent
            ? suspect with { IsFlagged = false }
            : suspect;

    /// <summary>
    /// Waits until the source image may be fetched. A suspect image first waits for a quarantine slot, so that images
    /// in the quarantine queue do not occupy memory. If its strikes are lifted during that wait, the image uses a
    /// regular slot instead.
    /// </summary>
    /// <returns>False if the quarantine queue is full.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled or timed out.</exception>
    public async Task<bool> EnterAsync(PoisonSuspect suspect, KernelSlot slot)
    {
        if (detector.GetStatus(suspect).Verdict == PoisonVerdict.Suspect)
        {
            if (!await slot.TryEnterQuarantineAsync()) return false;
            if (detector.GetStatus(suspect).Verdict != PoisonVerdict.Clear) return true;
            slot.LeaveQuarantine();
        }
        await slot.AcquireMemorySlotAsync();
        return true;
    }

    /// <summary>Converts an image that has been fetched. Cancellation does not stop a running kernel.</summary>
    /// <param name="stopping">Signals that the worker is shutting down.</param>
    /// <exception cref="OperationCanceledException">A wait was cancelled or timed out.</exception>
    public async Task<KernelWorkResult> ConvertAsync(KernelWork work, KernelSlot slot, CancellationToken stopping)
    {
        if (pool.CheckSizeLimit(work.Request) is { } tooLarge) return new(tooLarge);
        var result = await new ScheduledConversion(work, slot, kernels, detector, metrics, time, stopping).RunAsync();
        if (result.Outcome is { Timing.Attempts: > 0 } outcome) metrics.RecordConversion(outcome);
        foreach (var further in result.Further.Where(each => each.Image is not null)) metrics.RecordConversion(further);
        return result;
    }
}
