using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Scheduling;

namespace Millrace.Worker.Jobs;

/// <summary>The state of one attempt to process a job.</summary>
/// <param name="Attempt">The ID of the attempt.</param>
/// <param name="Claim">The claim, whose start count includes this attempt.</param>
/// <param name="Hold">
/// Cancelled when the job's time limit elapses. It is not cancelled on worker shutdown, so that finished results are
/// still stored.
/// </param>
internal sealed record JobAttempt(
    JobRecord Record, Ticket Ticket, Guid Attempt, JobClaim Claim, CancellationToken Hold)
{
    /// <summary>Stores the claim with its updated start count.</summary>
    public required Func<JobClaim, Task> SaveClaim { get; init; }

    /// <summary>Whether the stored claim's start count includes this attempt.</summary>
    public bool IsCounted { get; set; }

    /// <summary>Whether a kernel has received the job's image during this attempt.</summary>
    public bool ReachedKernel { get; private set; }

    /// <summary>The CPU time that kernels have spent on this attempt.</summary>
    public TimeSpan CpuTime { get; private set; }

    /// <summary>Whether any result so far had <see cref="KernelWorkResult.IsConfirming"/>.</summary>
    public bool IsConfirming { get; private set; }

    /// <summary>Adds the result of one group of transforms to the attempt's state.</summary>
    public void Add(KernelWorkResult result)
    {
        ReachedKernel |= result.Outcome?.Timing.Attempts > 0;
        CpuTime += result.CpuTime;
        IsConfirming |= result.IsConfirming;
    }

    /// <summary>
    /// Counts the attempt just before a kernel receives the image. Only from this point on can the image be the cause
    /// of a worker crash, so jobs that were merely waiting on a crashed worker do not lose an attempt.
    /// </summary>
    /// <exception cref="IOException">The object store request failed.</exception>
    public async Task StartAsync()
    {
        if (IsCounted) return;
        await SaveClaim(Claim);
        IsCounted = true;
    }
}

/// <summary>The result of a job attempt: either an outcome for each transform, or a service failure.</summary>
/// <param name="Transforms">The outcome of each transform. Empty after a service failure.</param>
/// <param name="Failure">The service failure, or null if there was none.</param>
/// <param name="Reason">An error message for the client.</param>
internal sealed record JobAttemptResult(
    IReadOnlyList<TransformOutcome> Transforms, ConversionFailure? Failure, string Reason)
{
    public static JobAttemptResult FromFailure(ConversionFailure failure, string reason = "") =>
        new([], failure, reason);
}
