using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Formats.Png;

/// <summary>Reads the Author and Copyright text of a PNG. Compressed text is ignored.</summary>
public static class PngNotices
{
    private const int Signature = 8;
    private const int ChunkOverhead = 12;

    public static ExifCopyright Read(ReadOnlySpan<byte> png)
    {
        var reader = new ByteReader(png);
        var (author, copyright) = ((string?)null, (string?)null);
        for (long at = Signature; reader.TryUInt32(at, out var size); at += ChunkOverhead + (long)size)
        {
            var isInternational = reader.MatchesAt(at + 4, "iTXt"u8);
            if (!isInternational && !reader.MatchesAt(at + 4, "tEXt"u8)) continue;
            author ??= ReadText(reader.Slice(at + 8, size), "Author\0"u8, isInternational);
            copyright ??= ReadText(reader.Slice(at + 8, size), "Copyright\0"u8, isInternational);
        }
        return new(author, copyright);
    }

    // In iTXt, the text follows a compression flag and method, a language and a translated keyword.
    private static string? ReadText(ReadOnlySpan<byte> body, ReadOnlySpan<byte> keyword, bool isInternational)
    {
        if (!body.StartsWith(keyword)) return null;
        var text = body[keyword.Length..];
        if (!isInternational) return ExifCopyright.Decode(text);
        return text is [0, 0, ..] ? ExifCopyright.Decode(text[(text.LastIndexOf((byte)0) + 1)..]) : null;
    }
}
