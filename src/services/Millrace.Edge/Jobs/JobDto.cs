using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Core.Jobs;

namespace Millrace.Edge.Jobs;

/// <summary>The API representation of a job.</summary>
internal sealed record JobDto(
    [property: Description("The job ID, a version 7 UUID.")] string Id,
    [property: JobStates] string State,
    [property: Description("The URL path of the job.")] string Href,
    DateTimeOffset AcceptedAt,
    [property: Description("The time until which the source image and results are retained.")] DateTimeOffset ExpiresAt,
    JobImage Source,
    IReadOnlyList<JobResultEntry> Results)
{
    [Description("The region that stores the job. Omitted if the installation has no region records.")]
    public string? Region { get; init; }

    [Description("The absolute URL of the job. Included together with 'region'.")]
    public string? Url { get; init; }

    [Description("The URL path that returns the job as JSON in every state.")]
    public string? StatusHref { get; init; }

    [Description("The source that the request named, without a URL's query. Omitted if the image was the body.")]
    public string? SourceName { get; init; }

    [Description("The time at which the job finished. Omitted until the job has finished.")]
    public DateTimeOffset? FinishedAt { get; init; }

    [Description("The number of times the job was started. Omitted until the job has finished.")]
    public int? Attempts { get; init; }

    [Description("The URL or endpoint name to notify when the job finishes.")]
    public string? Webhook { get; init; }
}

internal sealed record JobListing(
    IReadOnlyList<JobDto> Jobs,
    [property: Description("The cursor for the next page, or null on the last page.")] string? Next);

internal record JobImage
{
    [Description("The media type of the image.")]
    public string? Type { get; init; }

    public long? Bytes { get; init; }

    public int? Width { get; init; }

    public int? Height { get; init; }

    public int? Frames { get; init; }

    public string? Sha256 { get; init; }
}

internal sealed record JobResultEntry(
    [property: Description("The transform name.")] string Name,
    [property: Description("The transform in canonical form.")] string Transform) : JobImage
{
    [Description("The URL path of the result. Included only while the result is available.")]
    public string? Href { get; init; }

    [Description("The absolute URL of the result. Included with 'href' if the job has a 'region'.")]
    public string? Url { get; init; }

    [Description("True if the source image had missing or corrupt pixel data.")]
    public bool? Damaged { get; init; }

    [Description("Comma-separated codes of the source features that are missing from the result.")]
    public string? Warnings { get; init; }

    public string? Etag { get; init; }

    public ProblemDto? Problem { get; init; }
}

/// <summary>The error of a transform, in the format of an error response.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record ProblemDto(Problem Problem, string Job)
{
    private sealed class Converter : JsonConverter<ProblemDto>
    {
        public override ProblemDto Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("The edge never reads its own responses.");

        public override void Write(Utf8JsonWriter writer, ProblemDto value, JsonSerializerOptions options) =>
            ProblemWriter.Write(writer, value.Problem, value.Job);
    }
}

[AttributeUsage(AttributeTargets.Property)]
internal sealed class JobStatesAttribute()
    : AllowedValuesAttribute([.. Enum.GetValues<JobState>().Select(state => state.Name())]);
