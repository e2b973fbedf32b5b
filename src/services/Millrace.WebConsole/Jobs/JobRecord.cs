using Millrace.Client;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Jobs;

/// <summary>A job in the image API, with the fields that the client library omits.</summary>
/// <param name="SourceName">The source that the request named, or null if the image was uploaded with it.</param>
public sealed record JobRecord(
    Guid Id, string State, DateTimeOffset AcceptedAt, DateTimeOffset? FinishedAt, string? SourceName, JobImage Source,
    IReadOnlyList<JobImage> Results);

/// <summary>The source or a result of a job. The properties of a result's image are null until it exists.</summary>
public sealed record JobImage(
    string? Name, string? Transform, string? Href, string? Type, long? Bytes, int? Width, int? Height, Problem? Problem)
{
    public string? Describe() => Bytes is { } bytes
        ? $"{Format.ImageFormat(Type!)} · {Width} × {Height} · {Format.Bytes(bytes)}"
        : Problem?.ForPeople().ToString();
}
