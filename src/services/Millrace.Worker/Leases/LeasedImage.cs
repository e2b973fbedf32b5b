using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Leases;

/// <summary>What is known of one leased image. Used by one caller at a time.</summary>
/// <param name="ticket">Whose image.</param>
/// <param name="judged">What it is judged by.</param>
/// <param name="place">What it holds of the worker; disposed with this.</param>
internal sealed class LeasedImage(Ticket ticket, PoisonSuspect judged, KernelPlace place) : IDisposable
{
    public Ticket Ticket { get; } = ticket;

    /// <summary>What it holds of the worker.</summary>
    public KernelPlace Place { get; } = place;

    /// <summary>What it is judged by; more is known of it once its bytes are here.</summary>
    public PoisonSuspect Case { get; set; } = judged;

    /// <summary>Bytes and transform, once fetched.</summary>
    public ConversionRequest? Request { get; set; }

    /// <summary>
    /// Called when a kernel gets the image now, instead of telling its edge: a durable job has none. Null: tells it.
    /// </summary>
    public Func<Task>? Starting { get; init; }

    /// <summary>Whether it is so soon done that quick work may wait for it, although its lane is slow.</summary>
    public bool IsBrief { get; set; }

    /// <summary>
    /// Whether kernels have made something of its job before: it goes before what is not begun, so that jobs end.
    /// </summary>
    public bool IsBegun { get; set; }

    /// <summary>Whether its edge holds it for this worker.</summary>
    public bool IsClaimed { get; set; }

    /// <summary>Waited for a kernel.</summary>
    public TimeSpan Queued { get; set; }

    /// <summary>In kernels, all attempts together.</summary>
    public TimeSpan Converted { get; private set; }

    /// <summary>Processor time that kernels have spent on it.</summary>
    public TimeSpan Processor { get; private set; }

    /// <summary>Kernels that held it.</summary>
    public int Attempts { get; private set; }

    /// <summary>The latest death that it caused; null when none.</summary>
    public KernelDeath? Death { get; set; }

    /// <summary>What each further transform of the request is judged by.</summary>
    public IReadOnlyList<PoisonSuspect> FurtherCases { get; set; } = [];

    /// <summary>
    /// What came of the request's further transforms, in order, as far as a kernel got; disposed with this. Null: that
    /// one is to be made alone.
    /// </summary>
    public IReadOnlyList<ConversionOutcome?> Further { get; set; } = [];

    public ConversionTiming Timing => new(Queued, Converted, Attempts);

    /// <summary>Notes what a kernel made of it.</summary>
    /// <param name="answer">The kernel's.</param>
    /// <param name="took">From handing it over until then.</param>
    public void Note(KernelAnswer answer, TimeSpan took)
    {
        if (answer.Held) Attempts++;
        Processor += answer.Processor;
        Converted += Request!.Further.Count > 0 ? answer.Outcome?.Timing.Converted ?? took : took;

        // One that failed beside others is tried alone: what they took may be why.
        Further = [.. answer.Further.Select(further => further.Image is null ? null : further)];
    }

    public void Dispose()
    {
        foreach (var outcome in Further) outcome?.Image?.Dispose();
        Place.Dispose();
    }
}
