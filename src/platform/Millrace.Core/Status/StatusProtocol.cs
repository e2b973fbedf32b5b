using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Millrace.Core.Identity;
using Millrace.Primitives;

namespace Millrace.Core.Status;

/// <summary>
/// The HTTP protocol of status reports: <c>POST <see cref="Path"/></c> sends an <see cref="EdgeReport"/> and returns
/// the releases. The credential and the query parameters are those of <see cref="IdentityProtocol"/>. Both sides ignore
/// unknown fields.
/// </summary>
public static class StatusProtocol
{
    public const string Path = "/feed/v1/status";

    public static JsonTypeInfo<EdgeReport> ReportType => StatusJson.Default.EdgeReport;

    public static byte[] WriteReleases(IReadOnlyList<QuarantineRelease> releases) =>
        JsonSerializer.SerializeToUtf8Bytes(new StatusResponseDto(releases), StatusJson.Default.StatusResponseDto);

    /// <summary>Parses the response to a report. Never throws.</summary>
    public static Result<IReadOnlyList<QuarantineRelease>, string> ReadReleases(ReadOnlySpan<byte> text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, StatusJson.Default.StatusResponseDto) is { } response
                ? response.Releases.OfType<QuarantineRelease>().ToList()
                : "The document is null.";
        }
        catch (JsonException exception)
        {
            return $"The JSON is invalid at {exception.Path}.";
        }
    }
}

internal sealed record StatusResponseDto(IReadOnlyList<QuarantineRelease> Releases);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(EdgeReport))]
[JsonSerializable(typeof(StatusResponseDto))]
internal sealed partial class StatusJson : JsonSerializerContext;
