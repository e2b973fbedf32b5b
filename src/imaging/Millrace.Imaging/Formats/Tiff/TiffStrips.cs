using static Millrace.Imaging.Formats.Tiff.TiffLayout;

namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The strips of the first page of a TIFF with interleaved 8-bit RGB or grayscale samples.</summary>
/// <param name="Compression">The compression scheme (tag 259).</param>
/// <param name="HasPredictor">Whether each sample is stored as its difference from the previous pixel.</param>
/// <param name="Rows">The number of rows in every strip but the last.</param>
/// <param name="Ranges">The position of each strip in the file.</param>
public sealed record TiffStrips(int Compression, bool HasPredictor, int Rows, IReadOnlyList<Range> Ranges)
{
    public const int Uncompressed = 1;
    public const int Lzw = 5;

    private const ushort FillOrderTag = 266;
    private const ushort PredictorTag = 317;
    private const ushort FirstPrivateTag = 32768;

    // The standard tags that are checked here, and those that do not change how strips are decoded: the kind of page,
    // the size, the orientation, the resolution, descriptions, color metadata and XMP.
    private static ReadOnlySpan<ushort> KnownTags =>
    [
        BitsTag, CompressionTag, PhotometricTag, PlanesTag, FillOrderTag, OffsetsTag, SamplesTag, RowsTag, LengthsTag,
        PredictorTag, SampleFormatTag, 254, 255, 256, 257, 263, 269, 270, 271, 272, 274, 280, 281, 282, 283, 285, 286,
        287, 296, 297, 301, 305, 306, 315, 316, 318, 319, 330, 531, 700,
    ];

    // Private tags contain metadata, except for these four, which describe alpha, the sample type and volumes.
    private static ReadOnlySpan<ushort> PrivateLayoutTags => [32995, 32996, 32997, 32998];

    /// <summary>Whether the strips are in the zlib format.</summary>
    public bool IsDeflate => Compression is 8 or 32946;

    /// <summary>Returns null if the page has any other layout or an unknown tag, or if a strip is missing.</summary>
    /// <param name="samples">The expected number of samples per pixel: 1 or 3.</param>
    public static TiffStrips? Read(ReadOnlySpan<byte> tiff, int height, int samples)
    {
        if (TiffLayout.Read(tiff) is not { } layout) return null;
        var reader = TiffDirectory.Open(tiff);
        if (TiffDirectory.IsBig(reader) || layout.SquareSize != (layout.Width, layout.Height)) return null;
        var page = (uint)layout.Directory;
        if (!HasOnlyKnownTags(reader, page) || !IsPlain(reader, page, samples)) return null;
        if (ReadOne(reader, page, CompressionTag, missing: Uncompressed) == 0) return null;
        var predictor = ReadOne(reader, page, PredictorTag, missing: 1);
        var rows = (int)Math.Min(ReadOne(reader, page, RowsTag, uint.MaxValue), height);
        return predictor is 1 or 2 && ReadRanges(reader, page, height, rows) is { } ranges
            ? new(layout.Compression, predictor == 2 && layout.Compression != Uncompressed, rows, ranges)
            : null;
    }

    private static bool HasOnlyKnownTags(ByteReader reader, uint page)
    {
        foreach (var entry in new TiffEntries(reader, page))
        {
            var tag = entry.Tag;
            var isKnown = tag < FirstPrivateTag ? KnownTags.Contains(tag) : !PrivateLayoutTags.Contains(tag);
            if (!isKnown) return false;
        }
        return true;
    }

    private static bool IsPlain(ByteReader reader, uint page, int samples) =>
        ReadOne(reader, page, SamplesTag, missing: 1) == samples
        && ReadOne(reader, page, PhotometricTag, missing: 0)
            == (int)(samples == 1 ? TiffPhotometric.Gray : TiffPhotometric.Rgb)
        && ReadOne(reader, page, PlanesTag, missing: 1) == 1
        && ReadOne(reader, page, FillOrderTag, missing: 1) == 1
        && ReadOne(reader, page, BitsTag, missing: 1, samples) == 8
        && ReadOne(reader, page, SampleFormatTag, missing: 1, samples) == 1;

    // Strips that share their data could make a small file slow to decode, so their total length is limited.
    private static Range[]? ReadRanges(ByteReader reader, uint page, int height, int rows)
    {
        if (rows == 0) return null;
        var count = ((height - 1) / rows) + 1;
        if (ReadAll(reader, page, OffsetsTag, count) is not { } offsets
            || ReadAll(reader, page, LengthsTag, count) is not { } lengths)
        {
            return null;
        }
        var (strips, size) = (offsets.Zip(lengths), reader.Length);
        return lengths.Sum() <= size && strips.All(strip => strip.First + strip.Second <= size)
            ? [.. strips.Select(strip => (int)strip.First..(int)(strip.First + strip.Second))]
            : null;
    }

    // Returns 0 unless the entry has one value, or the same value for each sample.
    private static long ReadOne(ByteReader reader, uint page, ushort tag, long missing, int samples = 1)
    {
        if (TiffDirectory.FindEntry(reader, page, tag) is null) return missing;
        var values = ReadAll(reader, page, tag, samples) ?? ReadAll(reader, page, tag, count: 1);
        return values is not null && values.All(value => value == values[0]) ? values[0] : 0;
    }

    // Returns null unless the entry has exactly this many integers.
    private static long[]? ReadAll(ByteReader reader, uint page, ushort tag, int count)
    {
        if (TiffEntry.Find(reader, page, tag) is not { } entry || entry.Count != count) return null;
        var values = new long[count];
        for (var i = 0; i < count; i++) values[i] = entry.Read(reader, i);
        return values;
    }
}
