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
    private const ushort OffsetsTag = 273;
    private const ushort SamplesTag = 277;
    private const ushort RowsTag = 278;
    private const ushort LengthsTag = 279;
    private const ushort PredictorTag = 317;
    private const ushort TileWidthTag = 322;
    private const ushort Short = 3;
    private const ushort Long = 4;

    // The photometric interpretation in which 0 is black.
    private const TiffPhotometric Gray = (TiffPhotometric)1;

    /// <summary>Whether the strips are in the zlib format.</summary>
    public bool IsDeflate => Compression is 8 or 32946;

    /// <summary>Returns null if the page has any other layout, or if a strip is missing.</summary>
    /// <param name="samples">The expected number of samples per pixel: 1 or 3.</param>
    public static TiffStrips? Read(ReadOnlySpan<byte> tiff, int height, int samples)
    {
        if (TiffLayout.Read(tiff) is not { BitsPerSample: 8, IsPlanar: false } layout
            || layout.Photometric != (samples == 1 ? Gray : TiffPhotometric.Rgb))
        {
            return null;
        }
        var reader = new ByteReader(tiff, littleEndian: tiff[0] == (byte)'I');
        reader.TryUInt32(4, out var page);
        var predictor = ReadOne(reader, page, PredictorTag, missing: 1);
        var rows = (int)Math.Min(ReadOne(reader, page, RowsTag, uint.MaxValue), height);
        return predictor is 1 or 2 && IsPlain(reader, page, samples)
            && ReadRanges(reader, page, height, rows) is { } ranges
            ? new(layout.Compression, predictor == 2 && layout.Compression != Uncompressed, rows, ranges)
            : null;
    }

    private static bool IsPlain(ByteReader reader, uint page, int samples) =>
        ReadOne(reader, page, SamplesTag, missing: 1) == samples && ReadOne(reader, page, FillOrderTag, missing: 1) == 1
        && TiffHeader.FindEntry(reader, page, TileWidthTag) is null;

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

    // Returns 0 if the entry is invalid.
    private static long ReadOne(ByteReader reader, uint page, ushort tag, long missing) =>
        TiffHeader.FindEntry(reader, page, tag) is null ? missing : ReadAll(reader, page, tag, count: 1)?[0] ?? 0;

    // Returns null unless the entry has exactly this many integers.
    private static long[]? ReadAll(ByteReader reader, uint page, ushort tag, int count)
    {
        if (TiffHeader.FindEntry(reader, page, tag) is not { } entry) return null;
        reader.TryUInt16(entry + 2, out var type);
        reader.TryUInt32(entry + 4, out var found);
        reader.TryUInt32(entry + 8, out var elsewhere);
        var size = type == Short ? 2L : 4L;
        // Up to four bytes are stored in the entry itself.
        var start = count * size <= 4 ? entry + 8 : elsewhere;
        if (type is not (Short or Long) || found != count || start + (count * size) > reader.Length) return null;
        var values = new long[count];
        for (var i = 0; i < count; i++) values[i] = ReadInteger(reader, start + (i * size), type);
        return values;
    }

    private static long ReadInteger(ByteReader reader, long at, ushort type)
    {
        reader.TryUInt16(at, out var narrow);
        reader.TryUInt32(at, out var wide);
        return type == Short ? narrow : wide;
    }
}
