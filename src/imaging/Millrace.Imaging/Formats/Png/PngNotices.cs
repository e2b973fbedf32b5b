using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Formats.Png;

/// <summary>Reads the Author and Copyright text of a PNG. Compressed text is ignored.</summary>
public static class PngNotices
{
    public static ExifCopyright Read(ReadOnlySpan<byte> png)
    {
        var (author, copyright) = ((string?)null, (string?)null);
        foreach (var chunk in new PngChunks(png))
        {
            var isInternational = chunk.Is("iTXt"u8);
            if (!isInternational && !chunk.Is("tEXt"u8)) continue;
            author ??= ReadText(chunk.Body, "Author\0"u8, isInternational);
            copyright ??= ReadText(chunk.Body, "Copyright\0"u8, isInternational);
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
