using System.Text.Json;

namespace Millrace.Client;

/// <summary>A webhook message whose signature is valid.</summary>
public sealed record WebhookEvent
{
    /// <summary>The message ID. A message can arrive more than once, always with the same ID.</summary>
    public required string Id { get; init; }

    /// <summary>
    /// The kind of event: job.succeeded, job.partial, job.failed, job.cancelled or original.stored. An endpoint that
    /// lists them also receives budget.warning and budget.exceeded.
    /// </summary>
    public required string Type { get; init; }

    /// <summary>When the event occurred.</summary>
    public DateTimeOffset Timestamp { get; init; }

    /// <summary>The message's <c>data</c> object.</summary>
    public JsonElement Data { get; init; }

    /// <summary>The ID of the job that a job event is about.</summary>
    public Guid JobId => Data.GetProperty("id").GetGuid();
}
