namespace Millrace.Imaging.Formats;

/// <summary>
/// Reads the largest image of an icon or a cursor. Its own header counts: the directory's byte for a side may say less.
/// </summary>
internal static class IcoHeader
{
    private const int Directory = 6;
    private const int EntrySize = 16;
    private const int EntriesCap = 1024;

    /// <summary>Whether the bytes begin as an icon or a cursor with an image does.</summary>
    public static bool Recognises(ReadOnlySpan<byte> bytes) =>
        bytes is [0, 0, 1 or 2, 0, var few, var many, ..] && (few | many) != 0;

    /// <summary>Reads the sides of the largest image.</summary>
    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: true);
        reader.TryUInt16(4, out var count);
        (long Width, long Height) largest = default;
        for (var i = 0; i < Math.Min((int)count, EntriesCap); i++)
        {
            if (!reader.TryUInt32(Directory + (i * EntrySize) + 12, out var at)) break;
            var sides = Sides(bytes, reader, at);
            if (sides.Width * sides.Height > largest.Width * largest.Height) largest = sides;
        }
        return largest == default
            ? ProbeOutcome.CutShort(ImageFormat.Ico)
            : ProbeOutcome.Of(ImageFormat.Ico, largest.Width, largest.Height);
    }

    // A bitmap's mask lies below its colours, and counts in its height.
    private static (long Width, long Height) Sides(ReadOnlySpan<byte> bytes, ByteReader reader, uint at)
    {
        if (at >= bytes.Length) return default;
        if (PngHeader.Read(bytes[(int)at..]).Header is { } png && reader.Holds(at + 1L, "PNG"u8))
            return (png.Width, png.Height);
        return BmpHeader.TrySides(reader, at, out var width, out var height) && width > 0
            ? (width, height / 2)
            : default;
    }
}
