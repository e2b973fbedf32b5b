namespace Millrace.Imaging.Formats;

/// <summary>How the first page of a TIFF stores its pixels.</summary>
public sealed record TiffLayout
{
    private const int EntrySize = 12;
    private const int ValuePlace = 8;
    private const ushort Short = 3;

    /// <summary>Tag 258, of the first channel; default 1.</summary>
    public int BitsPerSample { get; private init; } = 1;

    /// <summary>Tag 259; default 1: none.</summary>
    public int Compression { get; private init; } = 1;

    /// <summary>Tag 262: what the numbers are; null where none says it.</summary>
    public TiffPhotometric? Photometric { get; private init; }

    /// <summary>Where the value of tag 262 stands in the file; 0 where there is none.</summary>
    public int PhotometricAt { get; private init; }

    /// <summary>Whether each channel stands by itself.</summary>
    public bool IsPlanar { get; private init; }

    /// <summary>Whether colours have fewer pixels than brightness, which only YCbCr has. Its default.</summary>
    public bool IsSubsampled { get; private init; } = true;

    /// <summary>Whether pixels have more than their colours: transparency, selections.</summary>
    public bool HasMoreChannels { get; private init; }

    /// <summary>Whether pixels are JPEG data, of which its decoder makes RGB.</summary>
    public bool IsJpeg => Compression is 6 or 7;

    /// <summary>Reads the first directory; null where it is not whole, and of a BigTIFF.</summary>
    /// <param name="tiff">The whole file.</param>
    public static TiffLayout? Read(ReadOnlySpan<byte> tiff)
    {
        if (tiff.Length < 8 || BigTiffHeader.Recognises(tiff)) return null;
        var reader = new ByteReader(tiff, littleEndian: tiff[0] == (byte)'I');
        if (!reader.TryUInt32(4, out var first) || !reader.TryUInt16(first, out var entries)) return null;
        var layout = new TiffLayout();
        for (var i = 0; i < entries; i++)
        {
            var entry = first + 2L + (i * EntrySize);
            if (!reader.TryUInt16(entry, out var tag) || !reader.TryUInt16(entry + 2, out var type)) return null;
            if (type == Short && reader.TryUInt16(entry + ValuePlace, out var value))
                layout = layout.With(reader, tag, value, entry + ValuePlace);
        }
        return layout;
    }

    private TiffLayout With(ByteReader reader, ushort tag, ushort value, long place) => tag switch
    {
        258 => this with { BitsPerSample = Bits(reader, value, place) },
        259 => this with { Compression = value },
        262 => this with { Photometric = (TiffPhotometric)value, PhotometricAt = (int)place },
        284 => this with { IsPlanar = value == 2 },
        338 => this with { HasMoreChannels = true },
        530 => this with { IsSubsampled = value != 1 || !reader.TryUInt16(place + 2, out var down) || down != 1 },
        _ => this,
    };

    // More than two numbers stand elsewhere.
    private static int Bits(ByteReader reader, ushort value, long place) =>
        reader.TryUInt32(place - 4, out var count) && count > 2
            && reader.TryUInt32(place, out var elsewhere) && reader.TryUInt16(elsewhere, out var first)
            ? first
            : value;
}

/// <summary>What the numbers of a TIFF are; those that are treated in a way of their own.</summary>
public enum TiffPhotometric
{
    /// <summary>Red, green and blue.</summary>
    Rgb = 2,

    /// <summary>Brightness and two differences of colour.</summary>
    YCbCr = 6,

    /// <summary>CIE L*a*b* with signed a* and b*.</summary>
    CieLab = 8,

    /// <summary>CIE L*a*b* as ICC profiles have it.</summary>
    IccLab = 9,
}
