using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Millrace.Core.Identity;

/// <summary>
/// Serializes feed data as single-line JSON, for both HTTP responses and an edge's snapshot file. The <c>v</c> field
/// contains the format version. Fields can be added within a version, because readers ignore unknown fields. A change
/// in meaning requires a new version, which older readers reject.
/// </summary>
public static class IdentityText
{
    /// <summary>The format version that this build writes and reads.</summary>
    public const int Version = 1;

    /// <summary>The maximum size of a document that can be read, in bytes.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>
    /// Serializes a page. Split the page with <see cref="IdentityPages.Cut"/> first so that it fits the read limit.
    /// </summary>
    public static byte[] Write(IdentityPage page) =>
        JsonSerializer.SerializeToUtf8Bytes(PageForm.Of(page), IdentityJson.Default.PageForm);

    /// <summary>Serializes the result of a key lookup.</summary>
    public static byte[] Write(IReadOnlyList<IdentityEntry> entries) =>
        JsonSerializer.SerializeToUtf8Bytes(EntriesForm.Of(entries), IdentityJson.Default.EntriesForm);

    public static byte[] Write(IdentityDigest digest) =>
        JsonSerializer.SerializeToUtf8Bytes(DigestForm.Of(digest), IdentityJson.Default.DigestForm);

    /// <summary>Parses a page. Never throws.</summary>
    public static IdentityReading<IdentityPage> ReadPage(ReadOnlySpan<byte> text) =>
        Read(text, IdentityJson.Default.PageForm, form => form.ToPage());

    /// <summary>Parses the result of a key lookup. Never throws.</summary>
    public static IdentityReading<IReadOnlyList<IdentityEntry>> ReadEntries(ReadOnlySpan<byte> text) =>
        Read(text, IdentityJson.Default.EntriesForm, form => form.ToEntries());

    /// <summary>Parses a digest. Never throws.</summary>
    public static IdentityReading<IdentityDigest> ReadDigest(ReadOnlySpan<byte> text) =>
        Read(text, IdentityJson.Default.DigestForm, form => form.ToDigest());

    private static IdentityReading<T> Read<TForm, T>(
        ReadOnlySpan<byte> text, JsonTypeInfo<TForm> type, Func<TForm, IdentityReading<T>> convert)
        where TForm : VersionedForm
    {
        if (text.Length > BytesMax) return new(default, $"The document is larger than {BytesMax} bytes.");
        try
        {
            var form = JsonSerializer.Deserialize(text, type);
            if (form is null) return new(default, "The document is null.");
            return form.V == Version
                ? convert(form)
                : new(default, FormattableString.Invariant(
                    $"The document has format version {form.V}, but only version {Version} is supported."));
        }
        catch (JsonException exception)
        {
            // Report only the position, because the content includes secrets.
            return new(default, $"The JSON is invalid at {exception.Path} (byte {exception.BytePositionInLine}).");
        }
    }
}

/// <summary>The result of parsing feed data.</summary>
/// <param name="Value">The parsed value. Undefined if parsing failed.</param>
/// <param name="Reason">An error message for the operator, or an empty string on success.</param>
public readonly record struct IdentityReading<T>(T? Value, string Reason)
{
    public bool IsRead => Reason.Length == 0;
}
