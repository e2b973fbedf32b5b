using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Client;

/// <summary>The JSON bodies of the API. Source generation keeps the client usable in trimmed applications.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(Job))]
[JsonSerializable(typeof(JobDto))]
[JsonSerializable(typeof(UploadDto))]
[JsonSerializable(typeof(WebhookDto))]
[JsonSerializable(typeof(OriginalPageDto))]
[JsonSerializable(typeof(SignUploadDto))]
[JsonSerializable(typeof(UploadUrl))]
[JsonSerializable(typeof(PrepareDto))]
[JsonSerializable(typeof(PreparationDto))]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(CopyDto))]
[JsonSerializable(typeof(SetFocalPointDto))]
[JsonSerializable(typeof(PrefixDto))]
[JsonSerializable(typeof(DeletionDto))]
[JsonSerializable(typeof(EraseDto))]
[JsonSerializable(typeof(ErasureDto))]
[JsonSerializable(typeof(TrashRequestDto))]
[JsonSerializable(typeof(TrashPageDto))]
[JsonSerializable(typeof(RestorationDto))]
[JsonSerializable(typeof(TrashDeletionDto))]
internal sealed partial class ClientJson : JsonSerializerContext
{
    public static HttpRequestMessage CreatePost<T>(string path, T body, JsonTypeInfo<T> type) =>
        new(HttpMethod.Post, path)
        {
            Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body, type))
            {
                Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
            },
        };
}

internal sealed record JobDto(string Source, Dictionary<string, string> Transforms, string? Webhook, long? KeepSeconds);

internal sealed record UploadDto(string Source);

internal sealed record WebhookDto(string Type, DateTimeOffset Timestamp, JsonElement Data);

internal sealed record OriginalPageDto(
    IReadOnlyList<Original> Originals, string? Next = null, IReadOnlyList<string>? Folders = null,
    string? Tenant = null, string? HistoryId = null);

internal sealed record CopyDto(
    string Source, string Path, bool Overwrite, bool? RemoveLocation, bool? AllowUndecodable);

internal sealed record SetFocalPointDto(
    string Path, [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] FocalPoint? FocalPoint);

internal sealed record PrepareDto(string Path, IReadOnlyList<string> Prepare, bool DryRun);

internal sealed record PreparationDto(int Conversions, bool Done, IReadOnlyList<PreparedSize> Prepared);

internal sealed record PrefixDto(string Prefix);

internal sealed record DeletionDto(int Deleted, bool More);

internal sealed record TrashRequestDto(
    string? Id = null, string? Path = null, string? Prefix = null, string? Since = null, string? Until = null,
    string? Cursor = null, bool? Overwrite = null, bool? All = null, long? KeepSeconds = null);

internal sealed record TrashPageDto(
    IReadOnlyList<TrashEntry> Entries, string? Next, long KeepSeconds, long TrashBytes, long TrashCount);

internal sealed record RestorationDto(int Restored, IReadOnlyList<SkippedEntry> Skipped, string? Next);

internal sealed record TrashDeletionDto(int Deleted, string? Next);

internal sealed record SignUploadDto(
    string Path, long? ExpiresInSeconds, long? BytesMax, bool? Overwrite, bool? SingleUse,
    IReadOnlyList<string>? Formats, long? PixelsMax, bool? RemoveLocation, string? BaseUrl, string? Webhook,
    JsonObject? Context, IReadOnlyList<string>? Prepare);
