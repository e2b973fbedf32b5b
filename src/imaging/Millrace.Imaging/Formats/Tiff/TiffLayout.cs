namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The pixel layout of the first page of a TIFF.</summary>
public sealed record TiffLayout
{
    internal const ushort BitsTag = 258;
    internal const ushort CompressionTag = 259;
    internal const ushort PhotometricTag = 262;
    internal const ushort PlanesTag = 284;
    private const ushort ExtraSamplesTag = 338;
    private const ushort SubsamplingTag = 530;

    /// <summary>The bit depth of the first channel (tag 258). Default: 1.</summary>
    public int BitsPerSample { get; private init; }

    /// <summary>The compression scheme (tag 259). Default: 1, uncompressed.</summary>
    public int Compression { get; private init; }

    /// <summary>The photometric interpretation (tag 262), or null if the tag is missing.</summary>
    public TiffPhotometric? Photometric { get; private init; }

    /// <summary>The file offset of the low byte of the value of tag 262, or 0 if the tag is missing.</summary>
    public int PhotometricAt { get; private init; }

    /// <summary>Whether each channel is stored in a separate plane.</summary>
    public bool IsPlanar { get; private init; }

    /// <summary>Whether chroma is subsampled. Applies only to YCbCr, where subsampling is the default.</summary>
    public bool IsSubsampled { get; private init; }

    /// <summary>Whether pixels have extra samples, such as alpha or selection masks.</summary>
    public bool HasExtraSamples { get; private init; }

    /// <summary>Whether the pixels are JPEG-compressed, in which case the decoder converts them to RGB.</summary>
    public bool IsJpeg => Compression is 6 or 7;

    /// <summary>
    /// Reads the first directory. Returns null if the directory is truncated or the file is a BigTIFF.
    /// </summary>
    public static TiffLayout? Read(ReadOnlySpan<byte> tiff)
    {
        if (tiff.Length < 8 || BigTiffHeader.Matches(tiff)) return null;
        var isLittle = tiff[0] == (byte)'I';
        var reader = new ByteReader(tiff, isLittle);
        if (!reader.TryUInt32(4, out var page) || !reader.TryUInt16(page, out var entries)) return null;
        return page + 2L + (entries * TiffEntry.Bytes) <= tiff.Length ? ReadDirectory(reader, page, isLittle) : null;
    }

    private static TiffLayout ReadDirectory(ByteReader reader, uint page, bool isLittle)
    {
        var photometric = TiffEntry.Find(reader, page, PhotometricTag);
        return new()
        {
            BitsPerSample = ReadFirst(reader, page, BitsTag) ?? 1,
            Compression = ReadFirst(reader, page, CompressionTag) ?? 1,
            Photometric = (TiffPhotometric?)photometric?.Read(reader),
            PhotometricAt = photometric is { } entry ? (int)entry.Start + (isLittle ? 0 : entry.Size - 1) : 0,
            IsPlanar = ReadFirst(reader, page, PlanesTag) == 2,
            HasExtraSamples = TiffEntry.Find(reader, page, ExtraSamplesTag) is not null,
            IsSubsampled = !HasFullChroma(reader, page),
        };
    }

    private static bool HasFullChroma(ByteReader reader, uint page) =>
        TiffEntry.Find(reader, page, SubsamplingTag) is { Count: 2 } factors
        && (factors.Read(reader, 0), factors.Read(reader, 1)) == (1, 1);

    private static int? ReadFirst(ByteReader reader, uint page, ushort tag) =>
        TiffEntry.Find(reader, page, tag) is { } entry ? (int)Math.Min(entry.Read(reader), int.MaxValue) : null;
}

/// <summary>The TIFF photometric interpretations that need special handling.</summary>
public enum TiffPhotometric
{
    /// <summary>Red, green and blue.</summary>
    Rgb = 2,

    /// <summary>Luma and two chroma channels.</summary>
    YCbCr = 6,

    /// <summary>CIE L*a*b* with signed a* and b*.</summary>
    CieLab = 8,

    /// <summary>CIE L*a*b* in the ICC encoding, with unsigned a* and b*.</summary>
    IccLab = 9,
}
