namespace Millrace.Core.Jobs;

/// <summary>
/// Records whether a worker started a job or the client canceled it, whichever happened first. The claim is written
/// only if none exists yet, so the first writer decides. When a job is retried, the worker replaces the earlier
/// worker's claim to update the start count.
/// </summary>
/// <param name="Name">The display name of the worker or edge.</param>
/// <param name="Starts">
/// The number of times workers have started the job, excluding attempts ended by a server-side failure. An attempt
/// during which the worker crashed or disconnected remains counted.
/// </param>
public sealed record JobClaim(Guid Id, JobClaimant By, string Name, DateTimeOffset At, int Starts)
{
    /// <summary>Returns whether a worker may still be processing the job.</summary>
    /// <param name="holdTimeout">The longest time for which a worker holds a job.</param>
    public bool MayBeRunning(DateTimeOffset now, TimeSpan holdTimeout) =>
        By == JobClaimant.Worker && Starts > 0 && now - At < holdTimeout;
}

/// <summary>The party that claimed a job. The numeric values are persisted.</summary>
public enum JobClaimant
{
    /// <summary>A worker claimed the job to process it.</summary>
    Worker = 0,

    /// <summary>The client canceled the job, or the edge canceled it because it could not be accepted.</summary>
    Caller = 1,
}
