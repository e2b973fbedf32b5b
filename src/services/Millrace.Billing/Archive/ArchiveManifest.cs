using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Core.Objects;

namespace Millrace.Billing.Archive;

/// <summary>
/// Describes the archive volumes of one day. Manifests are stored in the cold store and numbered without gaps, and each
/// contains the hash of its predecessor.
/// </summary>
internal sealed record ArchiveManifest
{
    /// <summary>Position in the manifest chain, starting at 1.</summary>
    public required long Number { get; init; }

    /// <summary>SHA-256 hash of the previous manifest, or all zeros for the first manifest.</summary>
    public required string Previous { get; init; }

    /// <summary>
    /// The archived day, for example <c>2026-08-01</c>. A day with late records can have several manifests.
    /// </summary>
    public required string Day { get; init; }

    /// <summary>End of the retention period.</summary>
    public required DateTimeOffset KeepUntil { get; init; }

    /// <summary>The volumes, in the order in which they were written.</summary>
    public required IReadOnlyList<ArchiveVolume> Volumes { get; init; }
}

/// <summary>A tar file in the cold store.</summary>
/// <param name="Hash">SHA-256 hash of the tar file.</param>
/// <param name="Files">The files in the volume, ordered by offset.</param>
internal sealed record ArchiveVolume(string Key, long Bytes, string Hash, IReadOnlyList<ArchiveFile> Files);

/// <summary>An object packed into a volume.</summary>
/// <param name="Key">The object's original key in the hot store.</param>
/// <param name="Offset">Byte offset of the content within the volume.</param>
/// <param name="Hash">SHA-256 hash of the content.</param>
internal sealed record ArchiveFile(string Key, long Offset, long Bytes, string Hash);

/// <summary>Builds archive object keys and serializes manifests deterministically.</summary>
internal static class ArchiveSerializer
{
    /// <summary>Key prefix of all manifests.</summary>
    public const string ManifestPrefix = "archive/manifests/";

    /// <summary>Placeholder for the previous hash in the first manifest.</summary>
    public const string NoHash = "0000000000000000000000000000000000000000000000000000000000000000";

    private const int Version = 1;
    private const int BytesMax = 256 * 1024 * 1024;

    /// <summary>Returns the key of a manifest in the cold store.</summary>
    public static ObjectKey GetManifestKey(long number) => CreateKey($"{ManifestPrefix}{number:D8}.json");

    /// <summary>
    /// Returns the key of the marker object that holds a copy of a manifest's hash in the main object store. The marker
    /// makes it possible to detect that the last manifest in the chain was modified or deleted.
    /// </summary>
    public static ObjectKey GetMarkerKey(long number) => CreateKey($"billing/archived/{number:D8}");

    /// <summary>Returns the key of a volume in the cold store.</summary>
    public static ObjectKey GetVolumeKey(string day, string hash) => CreateKey($"archive/volumes/{day}/{hash}.tar");

    public static byte[] Write(ArchiveManifest manifest) => JsonSerializer.SerializeToUtf8Bytes(
        new StoredManifest(Version, manifest), ArchiveJson.Default.StoredManifest);

    /// <summary>Reads a manifest and its hash. Returns null if the manifest does not exist.</summary>
    /// <exception cref="InvalidDataException">The manifest is malformed or has an unsupported version.</exception>
    /// <exception cref="ObjectStoreException">The object store request failed.</exception>
    public static async Task<(ArchiveManifest Manifest, string Hash)?> ReadAsync(
        IObjectStore store, long number, CancellationToken cancellationToken)
    {
        var key = GetManifestKey(number);
        if (await SmallObjects.ReadAsync(store, key, BytesMax, cancellationToken) is not { } bytes) return null;
        try
        {
            var read = JsonSerializer.Deserialize(bytes, ArchiveJson.Default.StoredManifest)!;
            return read.V == Version
                ? (read.Manifest, SmallObjects.Hash(bytes))
                : throw new InvalidDataException($"'{key}' has format version {read.V}, which is not supported.");
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{key}' could not be parsed: {exception.Message}", exception);
        }
    }

    private static ObjectKey CreateKey(FormattableString text) =>
        ObjectKey.Parse(text.ToString(CultureInfo.InvariantCulture));
}

/// <summary>A manifest together with its format version.</summary>
internal sealed record StoredManifest(int V, ArchiveManifest Manifest);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(StoredManifest))]
internal sealed partial class ArchiveJson : JsonSerializerContext;
