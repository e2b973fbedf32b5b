using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>The API representation of an entry of the trash.</summary>
public sealed record TrashEntryDto(
    string Id,
    [property: Description("Why the original is in the trash: deleted or replaced.")] string Reason,
    [property: Description("When the original was deleted or replaced.")] DateTimeOffset DeletedAt,
    [property: Description("When the entry expires.")] DateTimeOffset ExpiresAt,
    OriginalDto Original);

public sealed record TrashPageDto(
    IReadOnlyList<TrashEntryDto> Entries,
    [property: Description("The cursor for the next page, or null on the last page.")] string? Next,
    [property: Description("The period for which entries are kept.")] long KeepSeconds,
    [property: Description("The size of all entries, regardless of the filters.")] long TrashBytes,
    [property: Description("The number of all entries.")] long TrashCount);

public sealed record TrashSettingsDto(
    [property: Description("The period for which entries are kept.")] long KeepSeconds);

public sealed record TrashRestorationDto(
    [property: Description("The number of originals that this request restored.")] int Restored,
    [property: Description("The entries that were not restored.")] IReadOnlyList<SkippedEntryDto> Skipped,
    [property: Description("The cursor with which to repeat the request, or null when it is finished.")] string? Next);

public sealed record SkippedEntryDto(
    string Id,
    [property: Description("The entry's path.")] string? Path,
    [property: Description(
        "The error code, such as precondition-failed if the path is in use. It is " + SkippedEntryDto.Evicted
        + " if the file was removed early, before the server was upgraded.")]
    string Code)
{
    public const string Evicted = "trash-entry-evicted";
}

public sealed record TrashDeletionDto(
    [property: Description("The number of entries that this request deleted.")] int Deleted,
    [property: Description("The cursor with which to repeat the request, or null when it is finished.")] string? Next);
