using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Millrace.Primitives;

namespace Millrace.Core.Usage;

/// <summary>
/// Serializes segment manifests and epoch checkpoints as JSON. The <c>v</c> field contains the format version. Adding a
/// field does not require a new version, but changing the meaning of a field does. Readers reject unknown versions.
/// </summary>
public static class UsageSerializer
{
    /// <summary>The format version that is written and accepted.</summary>
    public const int Version = 1;

    /// <summary>Maximum size of a document that can be read, in bytes.</summary>
    public const int BytesMax = 16 * 1024;

    /// <summary>Serializes a manifest deterministically.</summary>
    public static byte[] Write(UsageManifest manifest) =>
        JsonSerializer.SerializeToUtf8Bytes(
            new UsageManifestDto(Version, manifest), UsageJson.Default.UsageManifestDto);

    /// <summary>Serializes an epoch checkpoint deterministically.</summary>
    public static byte[] Write(UsageEpoch epoch) =>
        JsonSerializer.SerializeToUtf8Bytes(new UsageEpochDto(Version, epoch), UsageJson.Default.UsageEpochDto);

    /// <summary>Parses a manifest without throwing exceptions.</summary>
    public static Result<UsageManifest, string> ReadManifest(ReadOnlySpan<byte> text)
    {
        var form = Read(text, UsageJson.Default.UsageManifestDto, form => form.V);
        if (!form.IsSuccess) return form.Error;
        if (form.Value.Manifest is not { } manifest) return "The document is empty.";
        var isSound = IsValid(manifest.Recorder, manifest.Hash) && manifest.First >= 1
            && manifest.First <= manifest.Last && manifest.Records >= 1 && manifest.Bytes >= 1
            && manifest.EarliestAt <= manifest.LatestAt;
        return isSound ? manifest : "The usage segment manifest has an invalid range, count or hash.";
    }

    /// <summary>Parses an epoch checkpoint without throwing exceptions.</summary>
    public static Result<UsageEpoch, string> ReadEpoch(ReadOnlySpan<byte> text)
    {
        var form = Read(text, UsageJson.Default.UsageEpochDto, form => form.V);
        if (!form.IsSuccess) return form.Error;
        if (form.Value.Epoch is not { } epoch) return "The document is empty.";
        return string.IsNullOrEmpty(epoch.Recorder) || epoch.Delivered < 0
            ? "The usage checkpoint has no recorder name or has a negative sequence number."
            : epoch;
    }

    private static bool IsValid(string? recorder, string? hash) =>
        !string.IsNullOrEmpty(recorder) && hash is { Length: 64 } && hash.All(char.IsAsciiHexDigitLower);

    private static Result<T, string> Read<T>(
        ReadOnlySpan<byte> text, JsonTypeInfo<T> type, Func<T, int> version)
        where T : class
    {
        if (text.Length > BytesMax) return $"The document exceeds the size limit of {BytesMax} bytes.";
        try
        {
            var form = JsonSerializer.Deserialize(text, type);
            if (form is null) return "The document is null.";
            return version(form) == Version
                ? form
                : FormattableString.Invariant($"Format version {version(form)} is not supported; ")
                    + FormattableString.Invariant($"expected version {Version}.");
        }
        catch (JsonException exception)
        {
            return $"The document could not be parsed: {exception.Message}";
        }
    }
}

/// <summary>A manifest together with its format version.</summary>
internal sealed record UsageManifestDto(int V, UsageManifest? Manifest);

/// <summary>An epoch checkpoint together with its format version.</summary>
internal sealed record UsageEpochDto(int V, UsageEpoch? Epoch);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(UsageManifestDto))]
[JsonSerializable(typeof(UsageEpochDto))]
internal sealed partial class UsageJson : JsonSerializerContext;
