using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Millrace.Core.Originals;

/// <summary>Validates and normalizes the paths of stored originals. The index compares paths exactly.</summary>
public static class OriginalPath
{
    /// <summary>The text that precedes the path in a source URL.</summary>
    public const string SourcePrefix = "original:///";

    /// <summary>The maximum length of a path in UTF-8.</summary>
    public const int BytesMax = 1_024;

    private static readonly Dictionary<char, string> PlainSpellings =
        "łl ŁL øo ØO đd ĐD ðd ÐD ħh ĦH ŧt ŦT ıi ßss ẞSS æae ÆAE œoe ŒOE þth ÞTH".Split(' ')
            .ToDictionary(entry => entry[0], entry => entry[1..]);

    /// <summary>Returns whether a source URL has the scheme of stored originals. Its path may be invalid.</summary>
    public static bool IsSource(string? source) => source?.StartsWith("original:", StringComparison.Ordinal) == true;

    /// <summary>Returns the path in a source URL, or null if the URL is not a valid source of an original.</summary>
    public static string? FromSource(string source) =>
        source.StartsWith(SourcePrefix, StringComparison.Ordinal)
        && source[SourcePrefix.Length..] is var path && Check(path) is null
            ? path
            : null;

    /// <summary>
    /// Returns the composed form (NFC) of a path or of any other text. Keyboards produce this form, whereas file names
    /// from macOS can be decomposed. The result can be longer than the argument.
    /// </summary>
    public static string Normalize(string path) =>
        // Text without characters from U+0300 on, where the combining marks begin, is already composed.
        path.AsSpan().ContainsAnyExceptInRange('\0', '\u02FF')
            ? UnicodeComposition.Instance.Normalize(path, composes: true)
            : path;

    /// <summary>Returns the decomposed form (NFD) of a path, in which macOS writes file names.</summary>
    public static string Decompose(string path) =>
        Ascii.IsValid(path) ? path : UnicodeComposition.Instance.Normalize(path, composes: false);

    /// <summary>Returns a composed text without accents, strokes and ligatures, for searching and sorting.</summary>
    public static string RemoveAccents(string text) => Ascii.IsValid(text)
        ? text
        : Normalize(string.Concat(Decompose(text).Select(GetPlainSpelling)));

    /// <summary>Returns a sentence that explains why a path is invalid, or null if the path is valid.</summary>
    public static string? Check(string path)
    {
        if (path.Length == 0) return "The path is empty.";
        var status = Utf8.FromUtf16(path, stackalloc byte[BytesMax], out _, out _, replaceInvalidSequences: false);
        if (status == OperationStatus.InvalidData) return "The path is not valid Unicode.";
        if (status != OperationStatus.Done) return $"The path has {Encoding.UTF8.GetByteCount(path)} bytes.";
        if (path.Any(char.IsControl)) return "The path contains a control character.";
        if (path.Contains('\\')) return "The path contains a backslash.";
        return CheckSegments(path.Split('/'));
    }

    // Unicode does not decompose the letters with a stroke, or the ligatures.
    private static string GetPlainSpelling(char letter) => letter is >= '\u0300' and <= '\u036F'
        ? ""
        : PlainSpellings.GetValueOrDefault(letter) ?? letter.ToString();

    // Browsers and proxies rewrite such segments, so the original could not be addressed reliably.
    private static string? CheckSegments(string[] segments)
    {
        if (segments.Contains("")) return "The path starts or ends with a slash, or has two slashes in a row.";
        return segments.Any(segment => segment is "." or "..") ? "The path has a '.' or '..' segment." : null;
    }
}
