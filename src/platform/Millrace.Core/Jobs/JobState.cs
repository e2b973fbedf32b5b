namespace Millrace.Core.Jobs;

/// <summary>The state of a job. The state is derived from the job's stored objects and is not stored itself.</summary>
public enum JobState
{
    /// <summary>The job is waiting for a worker.</summary>
    Accepted,

    /// <summary>A worker has started the job.</summary>
    Working,

    /// <summary>All transforms succeeded.</summary>
    Succeeded,

    /// <summary>Some transforms succeeded and some failed.</summary>
    Partial,

    /// <summary>All transforms failed.</summary>
    Failed,

    /// <summary>The client canceled the job before it started.</summary>
    Cancelled,

    /// <summary>The job's results are no longer retained, or the job expired before it produced results.</summary>
    Expired,
}

/// <summary>Helper methods for <see cref="JobState"/>.</summary>
public static class JobStates
{
    /// <summary>Derives a job's state from its record and, if they exist, its claim and outcome.</summary>
    public static JobState From(JobRecord record, JobClaim? claim, JobOutcome? outcome, DateTimeOffset now)
    {
        var ended = From(claim, outcome);
        var lasts = ended is JobState.Failed or JobState.Cancelled;
        return record.HasExpired(now) && !lasts ? JobState.Expired : ended;
    }

    /// <summary>Returns whether the job has finished. A final state can change only to expired.</summary>
    public static bool IsFinal(this JobState state) => state is not (JobState.Accepted or JobState.Working);

    /// <summary>Returns whether the job has results to download.</summary>
    public static bool HasResults(this JobState state) => state is JobState.Succeeded or JobState.Partial;

    /// <summary>Returns the name of the state as it appears in the API.</summary>
    public static string Name(this JobState state) => state switch
    {
        JobState.Accepted => "accepted",
        JobState.Working => "working",
        JobState.Succeeded => "succeeded",
        JobState.Partial => "partial",
        JobState.Failed => "failed",
        JobState.Cancelled => "cancelled",
        JobState.Expired => "expired",
        _ => throw new ArgumentOutOfRangeException(nameof(state), state, "Unknown job state."),
    };

    private static JobState From(JobClaim? claim, JobOutcome? outcome)
    {
        if (outcome is null) return From(claim);
        if (outcome.IsCancelled) return JobState.Cancelled;
        if (outcome.IsExpired) return JobState.Expired;
        var results = outcome.Transforms.Count(transform => transform.Result is not null);
        return results == 0 ? JobState.Failed
            : results == outcome.Transforms.Count ? JobState.Succeeded : JobState.Partial;
    }

    // If the client holds the claim, no worker can start the job. The job therefore counts as canceled even before its
    // outcome is stored.
    private static JobState From(JobClaim? claim) => claim?.By switch
    {
        null => JobState.Accepted,
        JobClaimant.Worker => JobState.Working,
        _ => JobState.Cancelled,
    };
}
