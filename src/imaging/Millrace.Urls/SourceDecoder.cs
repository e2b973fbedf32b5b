using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;

namespace Millrace.Urls;

/// <summary>Strict decoders for the source URL in an image URL. The methods return null for malformed input.</summary>
internal static class SourceDecoder
{
    /// <summary>The characters allowed in a URL scheme.</summary>
    public static readonly SearchValues<char> SchemeCharacters = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-.");

    private const string Base64Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private static readonly SearchValues<char> Base64Letters = SearchValues.Create(Base64Alphabet);

    private const int StackMax = 512;

    /// <summary>Decodes URL-safe Base64, with or without padding, to a string. Slashes are ignored.</summary>
    public static string? FromBase64(ReadOnlySpan<char> text)
    {
        var bytes = text.Length <= StackMax ? stackalloc byte[StackMax] : new byte[text.Length];
        return Decode(text, bytes) is { } length ? FromUtf8(bytes[..length]) : null;
    }

    /// <summary>Like <see cref="FromBase64"/>, but returns the raw bytes.</summary>
    public static byte[]? BytesFromBase64(ReadOnlySpan<char> text)
    {
        var bytes = new byte[text.Length];
        return Decode(text, bytes) is { } length ? bytes[..length] : null;
    }

    // Returns the number of decoded bytes, or null if the input is invalid.
    private static int? Decode(ReadOnlySpan<char> text, Span<byte> bytes)
    {
        var letters = text.Length <= StackMax ? stackalloc char[StackMax] : new char[text.Length];
        var length = 0;
        foreach (var letter in text.TrimEnd('='))
        {
            if (letter != '/') letters[length++] = letter;
        }
        letters = letters[..length];
        if (length == 0 || length % 4 == 1 || letters.ContainsAnyExcept(Base64Letters)) return null;
        // Clear the unused bits of the last character. Some URL builders leave them set, which the decoder rejects.
        var unused = (length % 4) switch { 2 => 15, 3 => 3, _ => 0 };
        letters[^1] = Base64Alphabet[Base64Alphabet.IndexOf(letters[^1], StringComparison.Ordinal) & ~unused];
        return Base64Url.DecodeFromChars(letters, bytes);
    }

    public static string? FromUtf8(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
}
