using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Millrace.Primitives;

namespace Millrace.Core.Identity;

/// <summary>
/// Serializes feed data as single-line JSON, for both HTTP responses and an edge's snapshot file. The <c>v</c> field
/// contains the format version. Fields can be added within a version, because readers ignore unknown fields. A change
/// in meaning requires a new version, which older readers reject.
/// </summary>
public static class IdentitySerializer
{
    /// <summary>The format version that this build writes and reads.</summary>
    public const int Version = 1;

    /// <summary>The maximum size of a document that can be read, in bytes.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>
    /// Serializes a page. Split the page with <see cref="IdentityPages.Split"/> first so that it fits the read limit.
    /// </summary>
    public static byte[] Write(IdentityPage page) =>
        JsonSerializer.SerializeToUtf8Bytes(IdentityPageDto.From(page), IdentityJson.Default.IdentityPageDto);

    /// <summary>Serializes the result of a key lookup.</summary>
    public static byte[] Write(IReadOnlyList<IdentityEntry> entries) =>
        JsonSerializer.SerializeToUtf8Bytes(IdentityEntriesDto.From(entries), IdentityJson.Default.IdentityEntriesDto);

    public static byte[] Write(IdentityDigest digest) =>
        JsonSerializer.SerializeToUtf8Bytes(IdentityDigestDto.From(digest), IdentityJson.Default.IdentityDigestDto);

    /// <summary>Parses a page. Never throws.</summary>
    public static Result<IdentityPage, string> ReadPage(ReadOnlySpan<byte> text) =>
        Read(text, IdentityJson.Default.IdentityPageDto, form => form.ToPage());

    /// <summary>Parses the result of a key lookup. Never throws.</summary>
    public static Result<IReadOnlyList<IdentityEntry>, string> ReadEntries(ReadOnlySpan<byte> text) =>
        Read(text, IdentityJson.Default.IdentityEntriesDto, form => form.ToEntries());

    /// <summary>Parses a digest. Never throws.</summary>
    public static Result<IdentityDigest, string> ReadDigest(ReadOnlySpan<byte> text) =>
        Read(text, IdentityJson.Default.IdentityDigestDto, form => form.ToDigest());

    private static Result<T, string> Read<TForm, T>(
        ReadOnlySpan<byte> text, JsonTypeInfo<TForm> type, Func<TForm, Result<T, string>> convert)
        where TForm : VersionedFeedDto
        where T : notnull
    {
        if (text.Length > BytesMax) return $"The document is larger than {BytesMax} bytes.";
        try
        {
            var form = JsonSerializer.Deserialize(text, type);
            if (form is null) return "The document is null.";
            return form.V == Version
                ? convert(form)
                : FormattableString.Invariant(
                    $"The document has format version {form.V}, but only version {Version} is supported.");
        }
        catch (JsonException exception)
        {
            // Report only the position, because the content includes secrets.
            return $"The JSON is invalid at {exception.Path} (byte {exception.BytePositionInLine}).";
        }
    }
}
