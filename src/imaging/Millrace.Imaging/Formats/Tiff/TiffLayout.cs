namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The pixel layout of a page of a TIFF.</summary>
public sealed record TiffLayout
{
    internal const ushort WidthTag = 256;
    internal const ushort HeightTag = 257;
    internal const ushort BitsTag = 258;
    internal const ushort CompressionTag = 259;
    internal const ushort PhotometricTag = 262;
    internal const ushort OffsetsTag = 273;
    internal const ushort SamplesTag = 277;
    internal const ushort RowsTag = 278;
    internal const ushort LengthsTag = 279;
    internal const ushort PlanesTag = 284;
    internal const ushort TileWidthTag = 322;
    internal const ushort ExtraSamplesTag = 338;
    internal const ushort SampleFormatTag = 339;

    internal const int OldJpeg = 6;
    internal const int Jpeg = 7;

    private const ushort FillOrderTag = 266;
    private const ushort XResolutionTag = 282;
    private const ushort YResolutionTag = 283;
    private const ushort PageNumberTag = 297;
    private const ushort TileHeightTag = 323;
    private const ushort JpegOffsetTag = 513;
    private const ushort JpegLengthTag = 514;
    private const ushort SubsamplingTag = 530;

    private const int Premultiplied = 1;
    private const int Straight = 2;
    private const int Signed = 2;
    private const int Float = 3;

    // A smaller difference between the two resolutions is a rounding error.
    private const double AspectTolerance = 0.01;

    /// <summary>The position of the page's directory among all directories, which is libvips's page number.</summary>
    public int Index { get; private init; }

    /// <summary>The stored width.</summary>
    public long Width { get; private init; }

    /// <summary>The stored height.</summary>
    public long Height { get; private init; }

    /// <summary>The size with square pixels. In a fax, pixels are twice as high as they are wide.</summary>
    public (long Width, long Height) SquareSize { get; private init; }

    /// <summary>The bit depth of the first channel (tag 258). Default: 1.</summary>
    public int BitsPerSample { get; private init; }

    /// <summary>The number of channels, including the extra ones.</summary>
    public int Samples { get; private init; }

    /// <summary>The number of channels after the colors: alpha, saved selections and spot colors.</summary>
    public int ExtraSamples { get; private init; }

    /// <summary>The position of alpha among the extra channels, or null if none of them is alpha.</summary>
    public int? AlphaIndex { get; private init; }

    public bool IsPremultiplied { get; private init; }

    public bool IsFloat => SampleFormat == Float;

    /// <summary>Whether the samples are signed integers.</summary>
    public bool IsSigned => IsDeclaredSigned && !IsFromImageMagick;

    /// <summary>Whether the tags declare signed samples. Other color spaces define their own signs.</summary>
    internal bool IsDeclaredSigned => SampleFormat == Signed && HasPlainColors;

    /// <summary>The compression scheme (tag 259). Default: 1, uncompressed.</summary>
    public int Compression { get; private init; }

    /// <summary>The photometric interpretation (tag 262), or null if the tag is missing.</summary>
    public TiffPhotometric? Photometric { get; private init; }

    /// <summary>Whether there are several channels, each of which is stored in a separate plane.</summary>
    public bool IsPlanar { get; private init; }

    /// <summary>Whether chroma is subsampled. Applies only to YCbCr, where subsampling is the default.</summary>
    public bool IsSubsampled { get; private init; }

    /// <summary>The height of a tile, or 0 if the page has strips.</summary>
    public int TileHeight { get; private init; }

    /// <summary>Whether the pixels are JPEG-compressed, in which case the decoder converts them to RGB.</summary>
    public bool IsJpeg => Compression is OldJpeg or Jpeg;

    public bool HasTiledPlanes => IsPlanar && TileHeight > 0;

    /// <summary>Whether samples share bytes in a way that libvips cannot unpack.</summary>
    public bool IsPacked => BitsPerSample switch
    {
        1 or 2 or 4 => Samples > 1 && Photometric != TiffPhotometric.Palette,
        _ => BitsPerSample is > 0 and < 16 and not 8,
    };

    /// <summary>Whether the page has alpha. An extra channel that the file does not explain counts as alpha.</summary>
    internal bool HasAlpha => ExtraSamples > 0
        ? AlphaIndex is not null
        : Samples > Photometric switch { TiffPhotometric.Cmyk => 4, <= TiffPhotometric.Gray => 1, _ => 3 };

    internal bool HasPlainColors => Photometric
        is TiffPhotometric.InvertedGray or TiffPhotometric.Gray or TiffPhotometric.Rgb or TiffPhotometric.Cmyk;

    internal long Directory { get; private init; }

    internal int Orientation { get; private init; }

    internal int TileWidth { get; private init; }

    /// <summary>The position of old-style JPEG data that forms a complete JPEG file, or null.</summary>
    internal (long Start, long Length)? JpegStream { get; private init; }

    private int SampleFormat { get; init; }

    // ImageMagick declares samples as signed on request, but writes and reads them as unsigned. It does not name
    // itself, but always writes two optional tags that programs for signed data do not.
    private bool IsFromImageMagick { get; init; }

    /// <summary>Reads the first page. Returns null if the directories are damaged.</summary>
    public static TiffLayout? Read(ReadOnlySpan<byte> tiff) => ReadPages(tiff, first: 0, count: 1).FirstOrDefault();

    /// <summary>Reads those of the given pages that exist.</summary>
    public static List<TiffLayout> ReadPages(ReadOnlySpan<byte> tiff, int first, int count)
    {
        var reader = TiffDirectory.Open(tiff);
        var all = TiffDirectory.FindFirst(reader) is { } start ? TiffDirectory.ListPages(reader, start) : null;
        var layouts = new List<TiffLayout>();
        foreach (var page in (all ?? []).Skip(first).Take(count)) layouts.Add(Read(reader, page));
        return layouts;
    }

    internal static TiffLayout Read(ByteReader reader, (int Index, long Offset) page)
    {
        var at = page.Offset;
        var width = TiffEntry.Find(reader, at, WidthTag)?.Read(reader) ?? 0;
        var height = TiffEntry.Find(reader, at, HeightTag)?.Read(reader) ?? 0;
        var compression = ReadFirst(reader, at, CompressionTag, missing: 1);
        return ReadSamples(reader, at) with
        {
            Index = page.Index,
            Directory = at,
            Width = width,
            Height = height,
            SquareSize = SquarePixels.GetSize(width, height, ReadPixelAspect(reader, at)),
            Orientation = ReadFirst(reader, at, ExifOrientation.Tag, ImageShape.Upright),
            Compression = compression,
            JpegStream = compression == OldJpeg ? FindJpegStream(reader, at) : null,
            TileWidth = ReadFirst(reader, at, TileWidthTag),
            TileHeight = ReadFirst(reader, at, TileHeightTag),
        };
    }

    private static TiffLayout ReadSamples(ByteReader reader, long page)
    {
        var samples = ReadFirst(reader, page, SamplesTag, missing: 1);
        var extra = ReadExtraSamples(reader, page, samples);
        var alpha = extra.FindIndex(kind => kind is Premultiplied or Straight);
        return new()
        {
            BitsPerSample = ReadFirst(reader, page, BitsTag, missing: 1),
            Samples = samples,
            ExtraSamples = extra.Count,
            AlphaIndex = alpha >= 0 ? alpha : null,
            IsPremultiplied = alpha >= 0 && extra[alpha] == Premultiplied,
            SampleFormat = ReadFirst(reader, page, SampleFormatTag),
            IsFromImageMagick = TiffEntry.Find(reader, page, FillOrderTag) is not null
                && TiffEntry.Find(reader, page, PageNumberTag) is not null,
            Photometric = (TiffPhotometric?)TiffEntry.Find(reader, page, PhotometricTag)?.Read(reader),
            IsPlanar = samples > 1 && ReadFirst(reader, page, PlanesTag) == 2,
            IsSubsampled = !HasFullChroma(reader, page),
        };
    }

    private static List<long> ReadExtraSamples(ByteReader reader, long page, int samples)
    {
        if (TiffEntry.Find(reader, page, ExtraSamplesTag) is not { } entry) return [];
        var count = Math.Min(entry.Count, Math.Min(samples, ushort.MaxValue) - 1);
        var kinds = new List<long>();
        for (var i = 0; i < count; i++) kinds.Add(entry.Read(reader, i));
        return kinds;
    }

    private static double ReadPixelAspect(ByteReader reader, long page)
    {
        var aspect = TiffEntry.ReadFraction(reader, page, YResolutionTag)
            / TiffEntry.ReadFraction(reader, page, XResolutionTag);
        return Math.Abs(aspect - 1) > AspectTolerance ? aspect : 1;
    }

    // Scanners write one JPEG file. The strip is that file, lies within it, or directly follows its header.
    private static (long, long)? FindJpegStream(ByteReader reader, long page)
    {
        if (TiffEntry.Find(reader, page, OffsetsTag) is not { } offsets) return null;
        if (TiffEntry.Find(reader, page, LengthsTag) is not { } lengths) return null;
        var last = (int)offsets.Count - 1;
        var (stripStart, stripsEnd) = (offsets.Read(reader), offsets.Read(reader, last) + lengths.Read(reader, last));
        var start = ReadFirst(reader, page, JpegOffsetTag) is > 0 and var pointer ? pointer : stripStart;
        var end = start + ReadFirst(reader, page, JpegLengthTag);
        var isContiguous = stripsEnd <= end || (last == 0 && stripStart <= end);
        if (!isContiguous || stripStart < start || !reader.MatchesAt(start, [0xFF, 0xD8])) return null;
        return (start, Math.Max(end, stripsEnd) - start);
    }

    private static bool HasFullChroma(ByteReader reader, long page) =>
        TiffEntry.Find(reader, page, SubsamplingTag) is { Count: 2 } factors
        && (factors.Read(reader, 0), factors.Read(reader, 1)) == (1, 1);

    private static int ReadFirst(ByteReader reader, long page, ushort tag, int missing = 0) =>
        TiffEntry.Find(reader, page, tag) is { } entry ? (int)Math.Min(entry.Read(reader), int.MaxValue) : missing;
}

/// <summary>The TIFF photometric interpretations that need special handling.</summary>
public enum TiffPhotometric
{
    /// <summary>Gray in which 0 is white.</summary>
    InvertedGray = 0,

    /// <summary>Gray in which 0 is black.</summary>
    Gray = 1,

    /// <summary>Red, green and blue.</summary>
    Rgb = 2,

    /// <summary>Indices into a color map.</summary>
    Palette = 3,

    /// <summary>Cyan, magenta, yellow and black.</summary>
    Cmyk = 5,

    /// <summary>Luma and two chroma channels.</summary>
    YCbCr = 6,

    /// <summary>CIE L*a*b* with signed a* and b*.</summary>
    CieLab = 8,

    /// <summary>CIE L*a*b* in the ICC encoding, with unsigned a* and b*.</summary>
    IccLab = 9,
}
