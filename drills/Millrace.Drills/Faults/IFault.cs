namespace Millrace.Drills.Faults;

/// <summary>A fault that can be injected and healed.</summary>
internal interface IFault
{
    /// <summary>A description of the fault and its target, as recorded in the history.</summary>
    string Name { get; }

    /// <summary>Injects the fault.</summary>
    Task InjectAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns evidence that the fault took effect, or null if there is none. Called just before healing.
    /// </summary>
    Task<string?> GetEvidenceAsync(CancellationToken cancellationToken);

    /// <summary>Removes the fault and restarts any processes that it killed.</summary>
    Task HealAsync(CancellationToken cancellationToken);
}
