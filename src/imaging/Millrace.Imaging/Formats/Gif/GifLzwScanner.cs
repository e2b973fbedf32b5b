namespace Millrace.Imaging.Formats.Gif;

/// <summary>
/// Scans the LZW codes of a GIF frame without decompressing it. This works because the code width depends only on the
/// number of codes since the last clear code, and every color occurs as a literal before it occurs in a longer string.
/// </summary>
internal static class GifLzwScanner
{
    /// <summary>The maximum number of colors in a frame.</summary>
    public const int ColorsMax = 256;

    private const int BitsMax = 12;

    /// <summary>Scans the codes and records which colors are used.</summary>
    /// <param name="data">The LZW minimum code size, followed by complete data sub-blocks.</param>
    /// <param name="used">
    /// Receives true for each color index in use. Must have <see cref="ColorsMax"/> elements.
    /// </param>
    /// <returns>True if the end-of-information code was found.</returns>
    public static bool Read(ReadOnlySpan<byte> data, Span<bool> used)
    {
        if (data is not [> 0 and <= 8 and var pixelBits, ..]) return false;
        using var joined = new MemoryStream();
        for (var at = 1; at < data.Length; at += 1 + data[at]) joined.Write(data.Slice(at + 1, data[at]));
        return Read(joined.GetBuffer().AsSpan(0, (int)joined.Length), pixelBits, used);
    }

    private static bool Read(ReadOnlySpan<byte> codes, int pixelBits, Span<bool> used)
    {
        var clear = 1 << pixelBits;
        var (bits, known) = (pixelBits + 1, clear + 1);
        for (var at = 0L; at + bits <= codes.Length * 8L;)
        {
            var code = 0;
            for (var i = 0; i < bits; i++, at++) code |= ((codes[(int)(at / 8)] >> (int)(at % 8)) & 1) << i;
            if (code == clear + 1) return true;
            if (code < clear) used[code] = true;
            if (code == clear) (bits, known) = (pixelBits + 1, clear + 1);
            else if (known < 1 << BitsMax && ++known == 1 << bits && bits < BitsMax) bits++;
        }
        return false;
    }
}
