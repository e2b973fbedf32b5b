namespace Millrace.Imaging.Formats.Tiff;

/// <summary>
/// Reads the header of a classic TIFF in either byte order: the dimensions of the first page, and the page count up to
/// <see cref="ImageHeader.FramesCap"/>. libvips loads multiple pages together only if they all have the same
/// dimensions.
/// </summary>
internal static class TiffHeader
{
    private const ushort WidthTag = 256;
    private const ushort HeightTag = 257;

    /// <summary>Reads the first directory and counts the remaining directories.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: bytes[0] == (byte)'I');
        if (!reader.TryUInt32(4, out var first) || !reader.TryUInt16(first, out var entries))
            return ProbeError.Truncated(ImageFormat.Tiff);
        if (first + 2L + (entries * TiffEntry.Bytes) > reader.Length) return ProbeError.Truncated(ImageFormat.Tiff);
        if (CameraRaw.IsRawTiff(reader, first)) return CameraRaw.Rejection;
        if (TiffEntry.Find(reader, first, WidthTag) is not { } width) return MissingDimension("width");
        if (TiffEntry.Find(reader, first, HeightTag) is not { } height) return MissingDimension("height");
        if (DescribeUnsupported(TiffLayout.Read(bytes)) is { } kind)
            return ProbeError.UnsupportedVariant(kind, "save the image as RGB with LZW, Deflate or no compression");
        return CountPages(reader, first) is { } pages
            ? ImageHeader.Create(ImageFormat.Tiff, width.Read(reader), height.Read(reader), pages)
            : ProbeError.Damaged("The page directories of the TIFF file form a loop.");
    }

    /// <summary>
    /// Describes a feature that the bundled libtiff does not support, or returns null if the image is readable.
    /// </summary>
    private static string? DescribeUnsupported(TiffLayout? layout) => layout switch
    {
        { Compression: 34712 or 33003 or 33005 } => "TIFF data compressed as JPEG 2000",
        { Compression: 34925 } => "TIFF data compressed with LZMA",
        { Compression: 50000 } => "TIFF data compressed with Zstandard",
        { Compression: 34887 } => "TIFF data compressed with LERC",
        { Compression: 34661 or 34715 } => "TIFF data compressed with JBIG",
        { Compression: 50002 or 52546 } => "TIFF data compressed as JPEG XL",
        { Photometric: TiffPhotometric.YCbCr, IsPlanar: true, IsSubsampled: true, IsJpeg: false } =>
            "TIFF data with subsampled planar YCbCr",
        _ => null,
    };

    private static ProbeError MissingDimension(string side) =>
        ProbeError.Damaged($"The first page of the TIFF file does not specify a {side}.");

    /// <summary>Returns the offset of the first entry with the given tag in a directory.</summary>
    public static long? FindEntry(ByteReader reader, long directory, ushort targetTag)
    {
        reader.TryUInt16(directory, out var entries);
        for (var i = 0; i < entries; i++)
        {
            var entry = directory + 2 + (i * TiffEntry.Bytes);
            if (!reader.TryUInt16(entry, out var tag)) break;
            if (tag == targetTag) return entry;
        }
        return null;
    }

    /// <summary>
    /// Counts the pages, or returns null if the directory chain has a cycle. Uses Brent's cycle detection, which needs
    /// constant memory: each directory is compared with a saved one, which is replaced at every power of two.
    /// </summary>
    private static int? CountPages(ByteReader reader, uint first)
    {
        var directory = first;
        var held = first;
        var pages = 1;
        for (var next = ReadNextOffset(reader, directory); next != 0
            && pages < ImageHeader.FramesCap; next = ReadNextOffset(reader, next))
        {
            if (next == held) return null;
            if (int.IsPow2(pages++)) held = next;
        }
        return pages;
    }

    /// <summary>Returns the offset of the next directory, or 0 if there is none or it is truncated.</summary>
    public static uint ReadNextOffset(ByteReader reader, uint directory) =>
        reader.TryUInt16(directory, out var entries)
        && reader.TryUInt32(directory + 2L + (entries * TiffEntry.Bytes), out var next)
        && reader.TryUInt16(next, out _) ? next : 0;
}
