using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Millrace.Core.Originals;

/// <summary>One version of an image that a tenant has stored. The property names are stored.</summary>
/// <param name="Version">The ID of the upload, which also names the object that contains the file.</param>
/// <param name="Sha256">The hash of the file, in lowercase hexadecimal.</param>
/// <param name="Format">The API name of the image format, such as <c>jpeg</c>.</param>
public sealed record StoredOriginal(
    string Path, Guid Version, long Bytes, string Sha256, string Format, string ContentType, int Width, int Height,
    DateTimeOffset ModifiedAt)
{
    /// <summary>A hash of the upload's idempotency key, or null if it had none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Request { get; init; }

    /// <summary>A hash of the path from which <see cref="Request"/> moved the file, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RequestSource { get; init; }

    /// <summary>The <see cref="TrashedOriginal.Id"/> from which this version was restored, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RestoredFrom { get; init; }

    /// <summary>Set only in the tree of a trash, where <see cref="Path"/> is the entry's ID.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TrashOrigin? Trashed { get; init; }

    /// <summary>The strong entity tag, including its quotes.</summary>
    [JsonIgnore] public string ETag => $"\"{Sha256}\"";

    /// <summary>The source URL for image URLs and jobs. The path is not percent-encoded.</summary>
    [JsonIgnore] public string Source => OriginalPath.SourcePrefix + Path;

    /// <summary>The cache tag of the images that are converted from this version.</summary>
    [JsonIgnore] public string CacheTag => $"original:{Version:N}";

    /// <summary>Returns whether an upload with this idempotency key and content has stored this version.</summary>
    public bool IsResultOf(string? request, string sha256) =>
        request is not null && request == Request && sha256 == Sha256;
}

/// <summary>A probed image to store.</summary>
/// <param name="Path">A path that passes <see cref="OriginalPath.Check"/>.</param>
public sealed record OriginalUpload(
    string Path, ReadOnlyMemory<byte> Content, string Format, string ContentType, int Width, int Height)
{
    /// <summary>The SHA-256 hash of the content, or null to compute it.</summary>
    public byte[]? Hash { get; init; }

    /// <inheritdoc cref="StoredOriginal.Request"/>
    public string? Request { get; init; }

    /// <inheritdoc cref="StoredOriginal.RequestSource"/>
    public string? RequestSource { get; init; }

    /// <summary>The ID of an entry that leaves the trash in the same commit, or null.</summary>
    public string? RestoredFrom { get; init; }

    /// <summary>An original that is deleted in the same commit. The write fails if it has changed.</summary>
    public StoredOriginal? MovedFrom { get; init; }

    /// <summary>Describes the upload of a stored original's content.</summary>
    public static OriginalUpload From(StoredOriginal original, string path, ReadOnlyMemory<byte> content) =>
        new(path, content, original.Format, original.ContentType, original.Width, original.Height)
        {
            Hash = Convert.FromHexString(original.Sha256),
        };

    internal StoredOriginal ToOriginal(Guid version, DateTimeOffset now) => new(
        Path, version, Content.Length, Convert.ToHexStringLower(Hash ?? SHA256.HashData(Content.Span)), Format,
        ContentType, Width, Height, DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds()))
    { Request = Request, RequestSource = RequestSource, RestoredFrom = RestoredFrom };
}
