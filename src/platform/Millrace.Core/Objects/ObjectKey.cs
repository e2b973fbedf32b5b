using System.Diagnostics.CodeAnalysis;

namespace Millrace.Core.Objects;

/// <summary>
/// The case-sensitive name of an object: 1 to 16 slash-separated segments of <c>A-Z a-z 0-9 . _ - ~ =</c>. A key has at
/// most <see cref="LengthMax"/> characters. A segment has at most 128 characters and cannot start with a dot. These
/// rules make keys portable across stores and prevent path traversal.
/// </summary>
public readonly record struct ObjectKey
{
    /// <summary>The maximum key length in characters. Keys are ASCII, so this is also the length in bytes.</summary>
    public const int LengthMax = 512;

    private const int SegmentsMax = 16;
    private const int SegmentLengthMax = 128;

    private readonly string? _text;

    private ObjectKey(string text) => _text = text;

    /// <summary>Parses a key.</summary>
    /// <exception cref="ArgumentException">The text is not a valid key.</exception>
    public static ObjectKey Parse(string text) =>
        TryParse(text, out var key)
            ? key
            : throw new ArgumentException($"'{text}' is not a valid object key.", nameof(text));

    public static bool TryParse([NotNullWhen(true)] string? text, out ObjectKey key)
    {
        key = default;
        if (text is not { Length: > 0 and <= LengthMax }) return false;
        var segments = 0;
        foreach (var part in text.AsSpan().Split('/'))
        {
            if (++segments > SegmentsMax || !IsSegment(text.AsSpan(part))) return false;
        }
        key = new ObjectKey(text);
        return true;
    }

    /// <summary>
    /// Checks whether the text is a valid key prefix: empty, or whole segments that each end in a slash.
    /// </summary>
    public static bool IsPrefix(string text) =>
        text.Length == 0 || (text[^1] == '/' && TryParse(text[..^1], out _));

    /// <summary>Compares keys in byte order, which is the order in which stores list them.</summary>
    public int CompareTo(ObjectKey other) => string.CompareOrdinal(_text, other._text);

    public override string ToString() => _text ?? "";

    private static bool IsSegment(ReadOnlySpan<char> segment)
    {
        if (segment.Length is 0 or > SegmentLengthMax || segment[0] == '.') return false;
        foreach (var character in segment)
        {
            if (!char.IsAsciiLetterOrDigit(character) && !"._-~=".Contains(character)) return false;
        }
        return true;
    }
}
