using Millrace.Imaging.Conversions;
using Millrace.Worker.Poison;

namespace Millrace.Worker.Scheduling;

/// <summary>A fetched image that needs a kernel.</summary>
/// <param name="OnStarting">
/// Runs just before a kernel receives the image, so that a crash of the worker can be attributed to the image.
/// </param>
internal sealed record KernelWork(ConversionRequest Request, PoisonSuspect Suspect, Func<Task> OnStarting)
{
    /// <summary>The ledger keys of <see cref="ConversionRequest.Further"/>, in the same order.</summary>
    public IReadOnlyList<PoisonSuspect> FurtherSuspects { get; init; } = [];

    /// <summary>Whether the conversion is short enough to use the slot reserved for interactive work.</summary>
    public bool IsBrief { get; init; }

    /// <summary>Whether a kernel has already worked on the image's job. Such images go first.</summary>
    public bool IsJobStarted { get; init; }

    /// <summary>The <see cref="KernelWorkResult.IsConfirming"/> of the job's earlier transforms.</summary>
    public bool IsConfirming { get; init; }
}

/// <summary>The result of <see cref="KernelWork"/>. Disposing it disposes the images.</summary>
internal sealed class KernelWorkResult(ConversionOutcome? outcome) : IDisposable
{
    /// <summary>Null if the worker stopped the kernel, in which case the ticket must be requeued.</summary>
    public ConversionOutcome? Outcome { get; } = outcome;

    /// <summary>
    /// The outcomes of the additional transforms that the kernel reached, in order. A failed transform must be run
    /// separately, because the others may have used up its resources.
    /// </summary>
    public IReadOnlyList<ConversionOutcome> Further { get; init; } = [];

    public TimeSpan CpuTime { get; init; }

    /// <summary>Whether the work caused the image's first strike, and must therefore confirm it.</summary>
    public bool IsConfirming { get; init; }

    public void Dispose()
    {
        Outcome?.Image?.Dispose();
        foreach (var further in Further) further.Image?.Dispose();
    }
}
