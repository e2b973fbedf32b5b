using Millrace.Core.Objects;

namespace Millrace.Core.Jobs;

/// <summary>The kinds of stored object that belong to a job.</summary>
public enum JobPart
{
    /// <summary>The <see cref="JobClaim"/>.</summary>
    Claim,

    /// <summary>The <see cref="JobRecord"/>.</summary>
    Record,

    /// <summary>The <see cref="JobOutcome"/>.</summary>
    Outcome,

    /// <summary>A converted image.</summary>
    Result,

    /// <summary>The source image.</summary>
    Source,

    Watermark,
}

/// <summary>A stored object of a job, as identified by its key.</summary>
/// <param name="TenantSegment">The tenant, as encoded by <see cref="JobKeys.EncodeTenant"/>.</param>
/// <param name="Id">The job ID.</param>
public readonly record struct JobObject(string TenantSegment, Guid Id, JobPart Part, ObjectKey Key)
{
    internal const string ClaimName = "claim";
    internal const string RecordName = "job";
    internal const string OutcomeName = "outcome";
    internal const string ResultName = "result";
    internal const string SourceName = "source";
    internal const string WatermarkName = "watermark";

    /// <summary>The key of the job's record.</summary>
    public ObjectKey RecordKey =>
        ObjectKey.Parse($"{JobKeys.Jobs}{TenantSegment}/{JobKeys.EncodeId(Id)}.{RecordName}");

    /// <summary>Parses an object key. Returns null if the key does not belong to a job.</summary>
    public static JobObject? Parse(ObjectKey key)
    {
        var segments = key.ToString().Split('/');
        if (segments.Length != 3 || segments[0] + "/" != JobKeys.Jobs) return null;
        var words = segments[2].Split('.');
        return JobKeys.ParseId(words[0]) is { } id && ParsePart(words) is { } part
            ? new JobObject(segments[1], id, part, key)
            : null;
    }

    private static JobPart? ParsePart(string[] words) => words switch
    {
        [_, ClaimName] => JobPart.Claim,
        [_, RecordName] => JobPart.Record,
        [_, OutcomeName] => JobPart.Outcome,
        [_, ResultName, _, _] => JobPart.Result,
        [_, SourceName] => JobPart.Source,
        [_, WatermarkName] => JobPart.Watermark,
        _ => null,
    };
}
