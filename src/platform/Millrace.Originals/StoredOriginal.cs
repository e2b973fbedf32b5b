using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Serialization;
using Millrace.Core.Originals;
using Millrace.Imaging.Transforms;

namespace Millrace.Originals;

/// <summary>One version of an image that a tenant has stored. The property names are stored.</summary>
/// <param name="Version">The ID of the upload, which also names the object that contains the file.</param>
/// <param name="Sha256">The hash of the file, in lowercase hexadecimal.</param>
/// <param name="Format">The API name of the image format, such as <c>jpeg</c>.</param>
public sealed record StoredOriginal(
    string Path, Guid Version, long Bytes, string Sha256, string Format, string ContentType, int Width, int Height,
    DateTimeOffset ModifiedAt)
{
    private const char FocalPointMark = '@';

    /// <summary>A hash of the upload's idempotency key, or null if it had none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Request { get; init; }

    /// <summary>
    /// The stored form of <see cref="MoveSource"/> and <see cref="FocalPoint"/>, such as <c>9f2c@2500,7000</c>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RequestSource { get; init; }

    /// <summary>A hash of the path from which <see cref="Request"/> moved the file, or null.</summary>
    [JsonIgnore]
    public string? MoveSource => RequestSource?.Split(FocalPointMark)[0] is { Length: > 0 } hash ? hash : null;

    /// <summary>The point that crops keep in view, or null. It changes without a new <see cref="Version"/>.</summary>
    [JsonIgnore]
    public FocalPoint? FocalPoint => RequestSource?.Split(FocalPointMark, ',') is [_, var x, var y]
        ? new(int.Parse(x, CultureInfo.InvariantCulture), int.Parse(y, CultureInfo.InvariantCulture))
        : null;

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
    [JsonIgnore] public string CacheTag => GetCacheTag(Version);

    internal static string GetCacheTag(Guid version) => $"original:{version:N}";

    /// <summary>Returns whether an upload with this idempotency key and content has stored this version.</summary>
    public bool IsResultOf(string? request, string sha256) =>
        request is not null && request == Request && sha256 == Sha256;

    public StoredOriginal WithFocalPoint(FocalPoint? point) => this with
    {
        RequestSource = point is var (x, y)
            ? string.Create(CultureInfo.InvariantCulture, $"{MoveSource}{FocalPointMark}{x},{y}")
            : MoveSource,
    };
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

    /// <inheritdoc cref="StoredOriginal.MoveSource"/>
    public string? MoveSource { get; init; }

    /// <summary>The focal point of the original that is copied, or null.</summary>
    public FocalPoint? FocalPoint { get; init; }

    /// <summary>The ID of an entry that leaves the trash in the same commit, or null.</summary>
    public string? RestoredFrom { get; init; }

    /// <summary>An original that is deleted in the same commit. The write fails if it has changed.</summary>
    public StoredOriginal? MovedFrom { get; init; }

    /// <summary>The time that a file from another store keeps, or null for the time of the upload.</summary>
    internal DateTimeOffset? ModifiedAt { get; init; }

    /// <summary>Describes the upload of a stored original's content.</summary>
    public static OriginalUpload From(StoredOriginal original, string path, ReadOnlyMemory<byte> content) =>
        new(path, content, original.Format, original.ContentType, original.Width, original.Height)
        {
            Hash = Convert.FromHexString(original.Sha256),
            FocalPoint = original.FocalPoint,
        };

    internal StoredOriginal ToOriginal(Guid version, DateTimeOffset now) => new StoredOriginal(
        Path, version, Content.Length, Convert.ToHexStringLower(Hash ?? SHA256.HashData(Content.Span)), Format,
        ContentType, Width, Height, ModifiedAt ?? DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds()))
    { Request = Request, RequestSource = MoveSource, RestoredFrom = RestoredFrom }.WithFocalPoint(FocalPoint);
}
