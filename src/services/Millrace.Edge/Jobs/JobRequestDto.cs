using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Core.Jobs;
using Millrace.Core.Originals;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Problems;
using static Millrace.Edge.Jobs.JobRequest;

namespace Millrace.Edge.Jobs;

/// <summary>The JSON body of a job submission, and its published schema. No field may be null or repeated.</summary>
internal sealed record JobRequestDto(
    [property: Description("The source image: original:///PATH, upload:ID, s3://bucket/key, or an allowed URL.")]
    string Source)
{
    private const string SourceAllowed = "original:///PATH, upload:ID, s3://bucket/key or a URL";

    private static readonly JsonBodyReader Reader =
        new(JsonBody.BytesMax, ProblemKinds.TooManyBytes, ProblemKinds.BadJob);

    private static readonly JsonSerializerOptions Options = new(ApiJson.Options)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,

        // CheckFields has a more specific error for a missing source.
        RespectRequiredConstructorParameters = false,
    };

    [DisallowNull, Description("The image for transforms that have watermark=upload, as original:///PATH.")]
    public string? WatermarkSource { get; init; }

    public TransformDto? Transform { get; init; }

    [DisallowNull, Description(
        $"Up to 16 transforms, keyed by name. Each name consists of {JobTransform.NameAllowed}. Cannot be combined "
        + "with 'transform'.")]
    public Dictionary<string, TransformDto>? Transforms { get; init; }

    [DisallowNull, Description("The URL or endpoint name to notify when the job finishes.")]
    public string? Webhook { get; init; }

    [DisallowNull, Description("Retention period of the source image and results, in seconds.")]
    public int? KeepSeconds { get; init; }

    /// <param name="presets">The presets that a transform can name.</param>
    public static Result<JobRequest, Problem> Parse(byte[] text, IReadOnlyDictionary<string, string> presets)
    {
        var body = Reader.Parse(text, Options.GetTypeInfo<JobRequestDto>());
        if (!body.IsSuccess) return body.Error;
        return body.Value.CheckFields() ?? body.Value.ToRequest(presets);
    }

    private Problem? CheckFields()
    {
        if (string.IsNullOrEmpty(Source))
            return InvalidField("source", "the field is required", SourceAllowed);
        if (WatermarkSource is not null && !OriginalPath.IsSource(WatermarkSource))
            return InvalidField(WatermarkField, "the watermark must be a stored original", "original:///PATH");
        if ((Transform is null) == (Transforms is null))
            return InvalidField("transform", "specify exactly one of transform and transforms", TransformDto.Allowed);
        return Transforms?.Count == 0
            ? InvalidField("transforms", "the object is empty", "an object that maps 1 to 16 names to transforms")
            : null;
    }

    private Result<JobRequest, Problem> ToRequest(IReadOnlyDictionary<string, string> presets)
    {
        List<RequestedTransform> transforms = [];
        foreach (var (name, transform) in Transforms ?? new() { [JobTransform.DefaultName] = Transform! })
        {
            var field = "transforms." + FieldProblems.Truncate(name);
            if (!JobTransform.IsValidName(name))
                return InvalidField(field, "the transform name is not valid", JobTransform.NameAllowed);
            if (transforms.Count == JobRecord.TransformsMax)
                return InvalidField(field, "too many transforms", $"at most {JobRecord.TransformsMax} transforms");
            var parsing = transform.Parse(presets);
            if (!parsing.IsSuccess) return RequestHead.ToProblem(parsing.Error) with { ClosesConnection = true };
            transforms.Add(new(name, parsing.Value.Transform, parsing.Value.NamesPosition));
        }
        TimeSpan? keep = KeepSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
        return new JobRequest(transforms, Source, Webhook, keep) { WatermarkSource = WatermarkSource };
    }
}
