using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Leases;

/// <summary>The processing state of one leased image. Not thread-safe.</summary>
/// <param name="judged">The data used to look up the image in the poison ledger.</param>
/// <param name="place">The image's slots, which are disposed with this object.</param>
internal sealed class LeasedImage(Ticket ticket, PoisonSuspect judged, KernelSlot place) : IDisposable
{
    public Ticket Ticket { get; } = ticket;

    /// <summary>The slots that the image holds on this worker.</summary>
    public KernelSlot Slot { get; } = place;

    /// <summary>
    /// The data used to look up the image in the poison ledger. The source and output formats are added after the image
    /// is fetched.
    /// </summary>
    public PoisonSuspect Suspect { get; set; } = judged;

    /// <summary>The source image and transform, or null until the image is fetched.</summary>
    public ConversionRequest? Request { get; set; }

    /// <summary>
    /// A callback that runs just before a kernel receives the image. Durable jobs set it because no edge tracks their
    /// progress. If it is null, the edge is notified instead.
    /// </summary>
    public Func<Task>? Starting { get; init; }

    /// <summary>Whether the conversion is short enough to use the slot reserved for interactive work.</summary>
    public bool IsBrief { get; set; }

    /// <summary>
    /// Whether a kernel has already worked on this image's job. Such images go first, so that started jobs finish.
    /// </summary>
    public bool IsJobStarted { get; set; }

    /// <summary>Whether the edge has granted this worker the claim on the ticket.</summary>
    public bool IsClaimed { get; set; }

    /// <summary>The total time spent waiting for a kernel.</summary>
    public TimeSpan Queued { get; set; }

    /// <summary>The time spent in kernels, across all attempts.</summary>
    public TimeSpan Converted { get; private set; }

    /// <summary>The CPU time that kernels have spent on the image.</summary>
    public TimeSpan CpuTime { get; private set; }

    /// <summary>The number of kernels that have received the image.</summary>
    public int Attempts { get; private set; }

    /// <summary>The latest kernel crash caused by the image, or null if there was none.</summary>
    public KernelTermination? Crash { get; set; }

    /// <summary>The data used to look up each additional transform of the request in the poison ledger.</summary>
    public IReadOnlyList<PoisonSuspect> AdditionalSuspects { get; set; } = [];

    /// <summary>
    /// The outcomes of the additional transforms that the kernel reached, in order. A null entry means that the
    /// transform must be run separately. The images are disposed with this object.
    /// </summary>
    public IReadOnlyList<ConversionOutcome?> Further { get; set; } = [];

    public ConversionTiming Timing => new(Queued, Converted, Attempts);

    /// <summary>Records the result of a kernel call.</summary>
    /// <param name="took">The duration of the call.</param>
    public void RecordResult(KernelCallResult answer, TimeSpan took)
    {
        if (answer.Held) Attempts++;
        CpuTime += answer.CpuTime;
        Converted += Request!.Further.Count > 0 ? answer.Outcome?.Timing.Converted ?? took : took;

        // A transform that failed in a group is retried separately, because the other transforms may have used up its
        // resources.
        Further = [.. answer.Further.Select(further => further.Image is null ? null : further)];
    }

    public void Dispose()
    {
        foreach (var outcome in Further) outcome?.Image?.Dispose();
        Slot.Dispose();
    }
}
