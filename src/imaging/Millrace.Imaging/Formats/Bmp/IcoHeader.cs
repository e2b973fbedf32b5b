using Millrace.Imaging.Formats.Png;

namespace Millrace.Imaging.Formats.Bmp;

/// <summary>
/// Reads the dimensions of the largest image in an icon or cursor. Each image's own header is used because the one-byte
/// dimensions in the directory can be too small.
/// </summary>
internal static class IcoHeader
{
    private const int Directory = 6;
    private const int EntrySize = 16;
    private const int EntriesCap = 1024;

    /// <summary>Returns whether the data starts with an icon or cursor header that lists at least one image.</summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        bytes is [0, 0, 1 or 2, 0, var few, var many, ..] && (few | many) != 0;

    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: true);
        reader.TryUInt16(4, out var count);
        (long Width, long Height) largest = default;
        for (var i = 0; i < Math.Min((int)count, EntriesCap); i++)
        {
            if (!reader.TryUInt32(Directory + (i * EntrySize) + 12, out var at)) break;
            var sides = ReadDimensions(bytes, reader, at);
            if (sides.Width * sides.Height > largest.Width * largest.Height) largest = sides;
        }
        return largest == default
            ? ProbeError.Truncated(ImageFormat.Ico)
            : ImageHeader.Create(ImageFormat.Ico, largest.Width, largest.Height);
    }

    // The stored height of a bitmap includes its mask, so it is twice the image height.
    private static (long Width, long Height) ReadDimensions(ReadOnlySpan<byte> bytes, ByteReader reader, uint at)
    {
        if (at >= bytes.Length) return default;
        if (PngHeader.Read(bytes[(int)at..]).Value is { } png && reader.MatchesAt(at + 1L, "PNG"u8))
            return (png.Width, png.Height);
        return BmpHeader.TryReadDimensions(reader, at, out var width, out var height) && width > 0
            ? (width, height / 2)
            : default;
    }
}
