using System.Text.Json.Serialization;

namespace Millrace.Client;

/// <summary>The status of a job.</summary>
public sealed record Job
{
    /// <summary>The job's ID.</summary>
    public required Guid Id { get; init; }

    /// <summary>One of accepted, working, succeeded, partial, failed, cancelled and expired.</summary>
    public required string State { get; init; }

    /// <summary>Whether the job is neither waiting nor being processed.</summary>
    [JsonIgnore]
    public bool IsFinished => State is not ("accepted" or "working");

    /// <summary>The region that stores the job, if the service has several.</summary>
    public string? Region { get; init; }

    /// <summary>When the server accepted the job.</summary>
    public DateTimeOffset AcceptedAt { get; init; }

    /// <summary>When the job finished.</summary>
    public DateTimeOffset? FinishedAt { get; init; }

    /// <summary>When the server deletes the results.</summary>
    public DateTimeOffset ExpiresAt { get; init; }

    /// <summary>One entry for each transform.</summary>
    public required IReadOnlyList<JobResult> Results { get; init; }
}
