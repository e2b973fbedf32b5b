namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The pixel layout of the first page of a TIFF.</summary>
public sealed record TiffLayout
{
    private const int EntrySize = 12;
    private const int ValueOffset = 8;
    private const ushort Short = 3;

    /// <summary>The bit depth of the first channel (tag 258). Default: 1.</summary>
    public int BitsPerSample { get; private init; } = 1;

    /// <summary>The compression scheme (tag 259). Default: 1, uncompressed.</summary>
    public int Compression { get; private init; } = 1;

    /// <summary>The photometric interpretation (tag 262), or null if the tag is missing.</summary>
    public TiffPhotometric? Photometric { get; private init; }

    /// <summary>The file offset of the value of tag 262, or 0 if the tag is missing.</summary>
    public int PhotometricAt { get; private init; }

    /// <summary>Whether each channel is stored in a separate plane.</summary>
    public bool IsPlanar { get; private init; }

    /// <summary>Whether chroma is subsampled. Applies only to YCbCr, where subsampling is the default.</summary>
    public bool IsSubsampled { get; private init; } = true;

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
        var reader = new ByteReader(tiff, littleEndian: tiff[0] == (byte)'I');
        if (!reader.TryUInt32(4, out var first) || !reader.TryUInt16(first, out var entries)) return null;
        var layout = new TiffLayout();
        for (var i = 0; i < entries; i++)
        {
            var entry = first + 2L + (i * EntrySize);
            if (!reader.TryUInt16(entry, out var tag) || !reader.TryUInt16(entry + 2, out var type)) return null;
            if (type == Short && reader.TryUInt16(entry + ValueOffset, out var value))
                layout = layout.With(reader, tag, value, entry + ValueOffset);
        }
        return layout;
    }

    private TiffLayout With(ByteReader reader, ushort tag, ushort value, long place) => tag switch
    {
        258 => this with { BitsPerSample = ReadBitsPerSample(reader, value, place) },
        259 => this with { Compression = value },
        262 => this with { Photometric = (TiffPhotometric)value, PhotometricAt = (int)place },
        284 => this with { IsPlanar = value == 2 },
        338 => this with { HasExtraSamples = true },
        530 => this with { IsSubsampled = value != 1 || !reader.TryUInt16(place + 2, out var down) || down != 1 },
        _ => this,
    };

    // A directory entry can store up to two values inline. With more values, the entry stores their file offset.
    private static int ReadBitsPerSample(ByteReader reader, ushort value, long place) =>
        reader.TryUInt32(place - 4, out var count) && count > 2
            && reader.TryUInt32(place, out var elsewhere) && reader.TryUInt16(elsewhere, out var first)
            ? first
            : value;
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
