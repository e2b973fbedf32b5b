namespace Millrace.Imaging.Formats;

/// <summary>
/// Goes over the codes of a GIF's frame without making its pixels. How long a code is hangs on how many have come since
/// the table was cleared, and on nothing else; and each colour comes by itself before it is part of a longer code.
/// </summary>
internal static class GifCodes
{
    /// <summary>Colours that a frame can have.</summary>
    public const int ColorsMax = 256;

    private const int BitsMax = 12;

    /// <summary>Reads them.</summary>
    /// <param name="data">The length of the first codes, then blocks, none of them cut.</param>
    /// <param name="used">As many as <see cref="ColorsMax"/>: set for each colour that a pixel has.</param>
    /// <returns>Whether the last code came, which ends a frame.</returns>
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
