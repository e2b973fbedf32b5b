using System.Text.Json;
using System.Text.Json.Serialization;

namespace Millrace.Core.Webhooks;

/// <summary>
/// The delivery status and attempt history of a webhook message. Tenants read it as the delivery log, and senders
/// use it to schedule retries. One object is stored per message and is replaced after each attempt.
/// </summary>
public sealed record WebhookDelivery
{
    /// <summary>Maximum number of attempts retained in the log.</summary>
    public const int LogMax = 24;

    /// <summary>The ID of the delivery. For a job's event, it is the job ID.</summary>
    public required Guid Id { get; init; }

    /// <summary>The tenant that owns the job.</summary>
    public required string Tenant { get; init; }

    /// <summary>The value of the <c>webhook-id</c> header.</summary>
    public required string MessageId { get; init; }

    /// <summary>
    /// The stored type. Release 0.7 stored a job's type for an <see cref="OriginalEvent"/>, so read
    /// <see cref="EventType"/> instead.
    /// </summary>
    public required string Type { get; init; }

    /// <summary>
    /// The endpoint name, or empty if no endpoint matches the job's webhook. For an <see cref="OriginalEvent"/>, it is
    /// the upload's webhook, which can be a URL.
    /// </summary>
    public required string Endpoint { get; init; }

    /// <summary>The body of the message. Null for a job's event, whose body is built from the job.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Body { get; init; }

    public required DeliveryState State { get; init; }

    /// <summary>The reason that the delivery failed. Empty if the delivery is pending or succeeded.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The time at which delivery started, or was last restarted by a replay.</summary>
    public required DateTimeOffset BegunAt { get; init; }

    /// <summary>The number of attempts since <see cref="BegunAt"/>.</summary>
    public int Tries { get; init; }

    /// <summary>The time of the next attempt, or null if none is scheduled.</summary>
    public DateTimeOffset? NextAt { get; init; }

    /// <summary>The most recent attempts, oldest first. Contains at most <see cref="LogMax"/> entries.</summary>
    public IReadOnlyList<WebhookAttempt> Log { get; init; } = [];

    [JsonIgnore] public bool IsOriginalEvent => MessageId == OriginalEvent.GetMessageId(Id);

    /// <summary>The type in the message, for example <c>job.succeeded</c>.</summary>
    [JsonIgnore] public string EventType => IsOriginalEvent ? OriginalEvent.TypeName : Type;

    /// <summary><see cref="Endpoint"/> without a query, which can contain a credential.</summary>
    [JsonIgnore] public string EndpointLabel => Endpoint.Split('?')[0];

    /// <summary>Returns the file that an <see cref="OriginalEvent"/> reports, or null for any other event.</summary>
    public (string Path, string Sha256)? GetOriginal()
    {
        if (!IsOriginalEvent) return null;
        var data = JsonElement.Parse(Body!).GetProperty("data");
        return (data.GetProperty("path").GetString()!, data.GetProperty("sha256").GetString()!);
    }

    /// <summary>Returns a copy with the attempt appended to the log.</summary>
    public WebhookDelivery WithAttempt(WebhookAttempt one) => this with
    {
        Tries = Tries + 1,
        Log = [.. Log.Skip(Log.Count + 1 - LogMax), one],
    };
}

/// <summary>The status of a webhook delivery. The numeric values are persisted and must not change.</summary>
public enum DeliveryState
{
    /// <summary>The message is waiting for a delivery attempt.</summary>
    Pending = 0,

    /// <summary>The receiver accepted the message.</summary>
    Delivered = 1,

    /// <summary>Delivery failed permanently. A replay restarts it.</summary>
    Failed = 2,
}

/// <summary>A single delivery attempt. The response body is private to the receiver and is not stored.</summary>
/// <param name="At">Start time of the attempt.</param>
/// <param name="Status">HTTP status code, or null if no response was received.</param>
/// <param name="Reason">Why the attempt failed. Empty if it succeeded.</param>
public sealed record WebhookAttempt(DateTimeOffset At, long DurationMs, int? Status, string Reason);

/// <summary>
/// A scheduled delivery attempt. It is kept in the object store until it is due, because a queue lease cannot be held
/// that long.
/// </summary>
/// <param name="At">Due time, with millisecond precision.</param>
/// <param name="IsReplay">Whether the tenant requested a replay, which is sent regardless of earlier results.</param>
public sealed record WebhookDue(string Tenant, Guid Job, DateTimeOffset At, bool IsReplay);
