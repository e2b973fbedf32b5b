using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Png;

namespace Millrace.Imaging.Formats.Bmp;

/// <summary>Reads the dimensions of a BMP. Supports the OS/2 header and all Windows header versions.</summary>
internal static class BmpHeader
{
    private const int FileHeader = 14;
    private const uint OldHeader = 12;
    private const uint LongestHeader = 124;
    private const uint JpegCompression = 4;
    private const uint PngCompression = 5;

    /// <summary>
    /// Returns whether the data is a BMP. Other files can also start with "BM", so the DIB header size is checked too.
    /// </summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith("BM"u8) && new ByteReader(bytes, littleEndian: true).TryUInt32(FileHeader, out var size)
        && size is OldHeader or (>= 16 and <= LongestHeader);

    /// <summary>Reads the dimensions. Those of an embedded JPEG or PNG file take precedence.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        if (GetEmbeddedFile(bytes) is { IsEmpty: false } file)
        {
            var outcome = file[0] == byte.MaxValue ? JpegHeader.Read(file) : PngHeader.Read(file);
            return outcome.Value is { } inner
                ? ImageHeader.Create(ImageFormat.Bmp, inner.Width, inner.Height, scans: inner.Scans)
                : outcome;
        }
        return TryReadDimensions(new ByteReader(bytes, littleEndian: true), FileHeader, out var width, out var height)
            ? ImageHeader.Create(ImageFormat.Bmp, width, height)
            : ProbeError.Truncated(ImageFormat.Bmp);
    }

    /// <summary>Returns the JPEG or PNG file that a BMP contains in place of pixels, or an empty span.</summary>
    public static ReadOnlySpan<byte> GetEmbeddedFile(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: true);
        reader.TryUInt32(10, out var pixelsAt);
        reader.TryUInt32(FileHeader, out var size);
        reader.TryUInt16(FileHeader + 14, out var bits);
        reader.TryUInt32(FileHeader + 16, out var compression);
        // In OS/2 files, compression 4 with 24 bits per pixel is run-length encoding.
        if (size == OldHeader || bits != 0) return [];
        var file = reader.From(pixelsAt);
        var isEmbedded = compression switch
        {
            JpegCompression => file is [0xFF, 0xD8, 0xFF, ..],
            PngCompression => file is [0x89, (byte)'P', (byte)'N', (byte)'G', 0x0D, 0x0A, 0x1A, 0x0A, ..],
            _ => false,
        };
        return isEmbedded ? file : [];
    }

    /// <summary>Returns whether the header is a Windows header for 24 bits per pixel, which has no alpha.</summary>
    public static bool Is24Bit(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: true);
        return reader.TryUInt32(FileHeader, out var size) && size != OldHeader
            && reader.TryUInt16(FileHeader + 14, out var bits) && bits == 24;
    }

    /// <summary>Reads the dimensions from a DIB header. Returns false if the header is truncated.</summary>
    /// <param name="reader">A little-endian reader.</param>
    /// <param name="at">The offset of the header's size field.</param>
    /// <param name="height">The absolute height in pixels. Top-down bitmaps store a negative height.</param>
    public static bool TryReadDimensions(ByteReader reader, long at, out long width, out long height)
    {
        (width, height) = (0, 0);
        if (!reader.TryUInt32(at, out var size)) return false;
        if (size == OldHeader)
        {
            if (!reader.TryUInt16(at + 4, out var shortWidth) || !reader.TryUInt16(at + 6, out var shortHeight))
                return false;
            (width, height) = (shortWidth, shortHeight);
            return true;
        }
        if (!reader.TryUInt32(at + 4, out var wide) || !reader.TryUInt32(at + 8, out var high)) return false;
        (width, height) = ((int)wide, Math.Abs((long)(int)high));
        return true;
    }
}
