using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using Millrace.Core.Webhooks;
using Millrace.Edge.Preparation;

namespace Millrace.Edge.UploadEvents;

/// <summary>The body of the <see cref="OriginalEvent"/>.</summary>
internal sealed record OriginalEventDto(
    [property: AllowedValues(OriginalEvent.TypeName)] string Type,
    [property: Description("The time at which the event occurred.")] DateTime Timestamp,
    OriginalEventData Data)
{
    public static OriginalEventDto Create(StoredUpload upload, PreparationResult? prepared, DateTimeOffset now)
    {
        var file = upload.Original;
        var data = new OriginalEventData(
            upload.Id.ToString(), file.Path, file.Source, file.Bytes, file.Sha256, file.Etag, file.Format,
            file.ContentType, file.Width, file.Height, file.ModifiedAt)
        {
            Thumbhash = upload.Thumbhash,
            Context = upload.FollowUp.Context,
            Prepared = prepared?.ToDto(),
        };
        return new(OriginalEvent.TypeName, now.UtcDateTime, data);
    }
}

internal sealed record OriginalEventData(
    [property: Description("The ID of the event and its delivery.")] string Id,
    string Path,
    string Source,
    long Bytes,
    string Sha256,
    string Etag,
    string Format,
    string ContentType,
    [property: Description("The displayed width in pixels.")] int Width,
    [property: Description("The displayed height in pixels.")] int Height,
    DateTimeOffset ModifiedAt)
{
    [Description("A ThumbHash in Base64. Absent if the server cannot decode the file.")]
    public byte[]? Thumbhash { get; init; }

    [Description("The context of the upload.")]
    public IReadOnlyDictionary<string, JsonElement>? Context { get; init; }

    [Description("The result of each entry of prepare.")]
    public IReadOnlyList<PreparedSizeDto>? Prepared { get; init; }
}
