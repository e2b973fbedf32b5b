namespace Millrace.Core.Jobs;

/// <summary>Maps a client's idempotency key to a job.</summary>
/// <param name="Id">The ID of the job that was created or is being created.</param>
/// <param name="PayloadHash">The SHA-256 hash of the request's content, in lowercase hexadecimal.</param>
/// <param name="At">The start time of the request that wrote the entry.</param>
/// <param name="Stage">The progress of the request that wrote the entry.</param>
public sealed record IdempotencyEntry(Guid Id, string PayloadHash, DateTimeOffset At, IdempotencyStage Stage)
{
    /// <summary>How long an idempotency key remains valid.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);

    /// <summary>
    /// How long another request with the same key waits for an unfinished request before it resumes the submission.
    /// Resuming is safe even if the first request is still in flight. The wait only avoids a second ticket.
    /// </summary>
    public static readonly TimeSpan TakeOverAfter = TimeSpan.FromSeconds(2);

    /// <summary>Decides how to handle a request that reuses this key.</summary>
    /// <param name="payloadHash">The payload hash of the new request.</param>
    public IdempotencyVerdict Evaluate(string payloadHash, DateTimeOffset now)
    {
        if (now - At >= Lifetime) return IdempotencyVerdict.Lapsed;
        if (payloadHash != PayloadHash) return IdempotencyVerdict.Mismatch;
        return Stage switch
        {
            IdempotencyStage.Accepted => IdempotencyVerdict.Same,
            IdempotencyStage.Accepting when now - At < TakeOverAfter => IdempotencyVerdict.Wait,
            _ => IdempotencyVerdict.TakeOver,
        };
    }
}

/// <summary>The progress of a request that has an idempotency key. The numeric values are persisted.</summary>
public enum IdempotencyStage
{
    /// <summary>The job is being stored, or the edge crashed while storing it.</summary>
    Accepting = 0,

    /// <summary>The job was accepted and its ticket is in the queue.</summary>
    Accepted = 1,

    /// <summary>
    /// The job was rejected because of a server-side failure. The next request with the same key resumes it
    /// immediately.
    /// </summary>
    Refused = 2,
}

/// <summary>Specifies how to handle a request whose idempotency key already exists.</summary>
public enum IdempotencyVerdict
{
    /// <summary>The request is a duplicate. Return the existing job.</summary>
    Same,

    /// <summary>The first request is probably still in flight.</summary>
    Wait,

    /// <summary>The first request did not complete. Resume submitting its job.</summary>
    TakeOver,

    /// <summary>The key was used with a different payload. Reject the request.</summary>
    Mismatch,

    /// <summary>The key has expired.</summary>
    Lapsed,
}
