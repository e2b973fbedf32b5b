using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;

namespace Millrace.Kernel.Decode;

/// <summary>Writes rows as a PNG.</summary>
internal sealed class PngWriter : IDisposable
{
    private const int ChunkHeader = 8;
    private const int BlockBytes = 4096;
    private const byte IndexedColor = 3;

    // The PNG color types for 1 to 4 channels.
    private static ReadOnlySpan<byte> ColorTypes => [0, 4, 2, 6];

    private readonly MemoryStream _file;
    private readonly Stream _rows;
    private readonly int _level;
    private readonly long _pixelsAt;

    /// <param name="channels">1 or 3, plus one for straight (not premultiplied) alpha.</param>
    /// <param name="bits">The bits per channel, 8 or 16. 16-bit samples are big-endian.</param>
    /// <param name="notes">The metadata to embed.</param>
    /// <param name="compression">Null to store the rows as they are.</param>
    public PngWriter(
        int width, int height, int channels, int bits, EmbeddedMetadata notes,
        ZLibCompressionOptions? compression = null)
    {
        RowBytes = width * channels * (bits / 8);
        var pixels = (RowBytes + 1L) * height;
        var size = pixels + (pixels / BlockBytes * 6) + notes.Bytes + (2 * BlockBytes);
        if (size > Array.MaxLength) throw ImageDecodeException.Unsupported("The image is too large to encode.");
        // libdeflate has no strategies. Its lowest level makes a smooth photo 10% larger than a search for runs.
        var isBuffered = compression is { CompressionStrategy: ZLibCompressionStrategy.Default }
            && DeflateLibrary.Accepts(2 * pixels);
        _file = new MemoryStream(isBuffered ? 0 : (int)(size / 2));
        _file.Write([0x89, .. "PNG\r\n"u8, 0x1A, (byte)'\n']);
        Span<byte> header = stackalloc byte[13];
        BinaryPrimitives.WriteInt32BigEndian(header, width);
        BinaryPrimitives.WriteInt32BigEndian(header[4..], height);
        (header[8], header[9]) = ((byte)bits, notes.Palette is null ? ColorTypes[channels - 1] : IndexedColor);
        Write("IHDR"u8, header);
        WriteMetadata(notes);
        WritePalette(notes.Palette);
        _pixelsAt = Begin("IDAT"u8);
        compression ??= new() { CompressionLevel = 0 };
        _level = compression.CompressionLevel;
        _rows = isBuffered ? new PooledStream((int)pixels) : new ZLibStream(_file, compression, leaveOpen: true);
    }

    /// <summary>The length of a row in bytes.</summary>
    public int RowBytes { get; }

    /// <summary>Appends the next row, from top to bottom.</summary>
    /// <param name="filter">The type of the filter that has been applied to the row.</param>
    public void Add(ReadOnlySpan<byte> row, byte filter = 0)
    {
        _rows.WriteByte(filter);
        _rows.Write(row[..RowBytes]);
    }

    /// <summary>Completes the file after the last row and returns it.</summary>
    public byte[] Finish()
    {
        if (_rows is PooledStream rows) DeflateLibrary.Compress(rows.Bytes[..(int)rows.Position], _level, _file);
        _rows.Dispose();
        End(_pixelsAt);
        Write("IEND"u8, []);
        return _file.ToArray();
    }

    public void Dispose()
    {
        _rows.Dispose();
        _file.Dispose();
    }

    private void WriteMetadata(EmbeddedMetadata notes)
    {
        // Code points below 4 stand for BT.709 or for nothing. An unspecified one would invalidate the whole chunk.
        if (notes.Coding is var (primaries, transfer))
            Write("cICP"u8, [primaries < 4 ? (byte)1 : primaries, transfer < 4 ? (byte)1 : transfer, 0, 1]);
        if (notes.Profile is { } profile)
        {
            var at = Begin("iCCP"u8);
            _file.Write("icc\0\0"u8);
            using (var packed = new ZLibStream(_file, CompressionLevel.NoCompression, leaveOpen: true))
            {
                packed.Write(profile);
            }
            End(at);
        }
        if (notes.Exif is { } exif) Write("eXIf"u8, exif);
        if (notes.Xmp is { } xmp) Write("iTXt"u8, [.. "XML:com.adobe.xmp\0\0\0\0\0"u8, .. xmp]);
    }

    private void WritePalette(uint[]? colors)
    {
        if (colors is null) return;
        Write("PLTE"u8, [.. colors.SelectMany(rgb => new[] { (byte)rgb, (byte)(rgb >> 8), (byte)(rgb >> 16) })]);
        // Colors without an alpha value are opaque.
        var alpha = Array.ConvertAll(colors, color => (byte)(color >> 24)).AsSpan().TrimEnd(byte.MaxValue);
        if (!alpha.IsEmpty) Write("tRNS"u8, alpha);
    }

    private void Write(ReadOnlySpan<byte> kind, ReadOnlySpan<byte> body)
    {
        var at = Begin(kind);
        _file.Write(body);
        End(at);
    }

    private long Begin(ReadOnlySpan<byte> kind)
    {
        var at = _file.Position;
        _file.Write([0, 0, 0, 0, .. kind]);
        return at;
    }

    private void End(long at)
    {
        var chunk = _file.GetBuffer().AsSpan((int)at, (int)(_file.Position - at));
        BinaryPrimitives.WriteInt32BigEndian(chunk, chunk.Length - ChunkHeader);
        Span<byte> sum = stackalloc byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(sum, Crc32.HashToUInt32(chunk[4..]));
        _file.Write(sum);
    }
}

/// <summary>The metadata embedded in an image file. Missing items are null.</summary>
internal sealed record EmbeddedMetadata
{
    public static EmbeddedMetadata None { get; } = new();

    /// <summary>The ICC profile.</summary>
    public byte[]? Profile { get; init; }

    /// <summary>The ITU-T H.273 color code points, used if there is no ICC profile.</summary>
    public (byte Primaries, byte Transfer)? Coding { get; init; }

    /// <summary>The Exif data, starting at its TIFF header.</summary>
    public byte[]? Exif { get; init; }

    public byte[]? Xmp { get; init; }

    /// <summary>The RGBA colors as little-endian integers, if the rows consist of indices.</summary>
    public uint[]? Palette { get; init; }

    public int Bytes => (Profile?.Length ?? 0) + (Exif?.Length ?? 0) + (Xmp?.Length ?? 0);
}
