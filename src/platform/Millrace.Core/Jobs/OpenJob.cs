using Millrace.Core.Objects;

namespace Millrace.Core.Jobs;

/// <summary>
/// The entry of an accepted job that may still need a ticket, for itself or for its webhook. The object is empty. It is
/// written after the ticket, so a failed submission has none.
/// </summary>
/// <param name="RecordKey">The key of the job's <see cref="JobRecord"/>.</param>
/// <param name="EnqueuedAt">The time at which an edge last enqueued a ticket, according to the store's clock.</param>
public sealed record OpenJob(ObjectKey Key, Guid Id, ObjectKey RecordKey, DateTimeOffset EnqueuedAt)
{
    /// <summary>Parses an object under <see cref="JobKeys.Open"/>. Returns null if its key is invalid.</summary>
    public static OpenJob? Parse(ObjectHead head)
    {
        if (head.Key.ToString().Split('/') is not [_, var tenant, var name]) return null;
        if (JobKeys.ParseId(name) is not { } id) return null;
        return new(head.Key, id, new JobObject(tenant, id, JobPart.Record, head.Key).RecordKey, head.ModifiedAt);
    }
}
