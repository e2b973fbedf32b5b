using Millrace.Core.Jobs;

namespace Millrace.Edge.Jobs.Cleanup;

/// <summary>The action that a cleanup sweep takes for a job.</summary>
public enum SweepStep
{
    /// <summary>No action is needed.</summary>
    Keep,

    /// <summary>The job's record must be read before an action can be chosen.</summary>
    Read,

    /// <summary>
    /// Delete all of the job's objects, because the job was never accepted or its record retention period has ended.
    /// </summary>
    Forget,

    /// <summary>Store a failed outcome, because no worker finished the job in time.</summary>
    GiveUp,

    /// <summary>Delete the source image and results.</summary>
    Expire,
}

/// <summary>The age limits that a job sweep applies.</summary>
/// <param name="OrphanAge">
/// The age at which a job without an outcome is failed and objects without a job record are deleted.
/// </param>
/// <param name="RecordKeep">How long a job's record is retained after the job has expired.</param>
internal sealed record SweepRules(TimeSpan OrphanAge, TimeSpan RecordKeep);

/// <summary>Decides how a cleanup sweep handles the objects of a job.</summary>
internal static class JobSweepPolicy
{
    /// <summary>
    /// Returns the timestamp in a version 7 UUID, or the Unix epoch if the timestamp is out of range.
    /// </summary>
    public static DateTimeOffset GetCreationTime(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        var milliseconds = 0L;
        foreach (var part in bytes[..6]) milliseconds = (milliseconds << 8) | part;
        return milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
            : DateTimeOffset.UnixEpoch;
    }

    /// <summary>Returns the action to take for a job.</summary>
    /// <param name="parts">The kinds of object that exist for the job.</param>
    /// <param name="record">The job's record, or null if the record does not exist or has not been read.</param>
    public static SweepStep Decide(
        Guid id, IReadOnlySet<JobPart> parts, JobRecord? record, DateTimeOffset now, SweepRules rules)
    {
        var age = now - GetCreationTime(id);
        if (!parts.Contains(JobPart.Record)) return age >= rules.OrphanAge ? SweepStep.Forget : SweepStep.Keep;
        return parts.Contains(JobPart.Outcome)
            ? DecideFinished(age, parts, record, now, rules)
            : DecideUnfinished(age, record, now, rules);
    }

    /// <summary>
    /// Returns the earliest time at which <see cref="Decide"/> can require an action, or null if the job must be
    /// checked in every sweep. The result remains valid if the job finishes, but not if its objects change in any other
    /// way.
    /// </summary>
    /// <param name="parts">The kinds of object that exist for the job.</param>
    /// <param name="record">The job's record, or null if the record does not exist or has not been read.</param>
    public static DateTimeOffset? GetNextCheckTime(
        Guid id, IReadOnlySet<JobPart> parts, JobRecord? record, SweepRules rules)
    {
        // A job without a record may still be in the process of being submitted.
        if (!parts.Contains(JobPart.Record)) return null;
        if (!parts.Contains(JobPart.Outcome))
        {
            var orphaned = GetCreationTime(id) + rules.OrphanAge;
            return record is null || orphaned < record.ExpiresAt ? orphaned : record.ExpiresAt;
        }
        if (record is null) return HasImages(parts) ? null : GetCreationTime(id) + rules.RecordKeep;
        return HasImages(parts) ? record.ExpiresAt : record.ExpiresAt + rules.RecordKeep;
    }

    private static bool HasImages(IReadOnlySet<JobPart> parts) =>
        parts.Overlaps([JobPart.Source, JobPart.Watermark, JobPart.Result]);

    private static SweepStep DecideFinished(
        TimeSpan age, IReadOnlySet<JobPart> parts, JobRecord? record, DateTimeOffset now, SweepRules rules)
    {
        var hasBytes = HasImages(parts);
        if (record is null) return hasBytes || age >= rules.RecordKeep ? SweepStep.Read : SweepStep.Keep;
        if (now >= record.ExpiresAt + rules.RecordKeep) return SweepStep.Forget;
        return hasBytes && record.HasExpired(now) ? SweepStep.Expire : SweepStep.Keep;
    }

    // A failed outcome is stored before any object is deleted. If a worker is still running the job, its result is
    // discarded and no harm is done.
    private static SweepStep DecideUnfinished(TimeSpan age, JobRecord? record, DateTimeOffset now, SweepRules rules)
    {
        if (record is null) return SweepStep.Read;
        return age >= rules.OrphanAge || record.HasExpired(now) ? SweepStep.GiveUp : SweepStep.Keep;
    }
}
