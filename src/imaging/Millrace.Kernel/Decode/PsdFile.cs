using System.Buffers.Binary;

namespace Millrace.Kernel.Decode;

/// <summary>The color mode of a Photoshop document.</summary>
internal enum PsdColorMode
{
    Bitmap = 0,
    Gray = 1,
    Indexed = 2,
    Rgb = 3,
    Cmyk = 4,
    Duotone = 8,
}

/// <summary>
/// Parses the sections of a Photoshop document that are needed to read its flattened image. See the Adobe Photoshop
/// File Formats Specification.
/// </summary>
internal sealed class PsdFile
{
    private const int HeaderBytes = 26;
    private const int ProfileResource = 1039;
    private const int PaletteBytes = 768;

    private readonly byte[] _bytes;
    private readonly bool _isLarge;
    private readonly int _pixelsAt;
    private readonly int[]? _packedAt;

    /// <exception cref="ImageDecodeException">The file is truncated or uses an unsupported compression.</exception>
    public PsdFile(byte[] bytes)
    {
        _bytes = bytes;
        _isLarge = bytes[5] == 2;
        Channels = ReadUInt16(12);
        Height = ReadInt32(14);
        Width = ReadInt32(18);
        Bits = ReadUInt16(22);
        Colors = (PsdColorMode)ReadUInt16(24);
        var resources = SkipSection(HeaderBytes, isWide: false);
        if (Colors == PsdColorMode.Indexed)
        {
            Palette = resources - HeaderBytes - 4 >= PaletteBytes
                ? bytes[(HeaderBytes + 4)..resources]
                : throw ImageDecodeException.Damaged("PSD");
        }
        var layers = SkipSection(resources, isWide: false);
        Profile = FindProfileResource(resources + 4, layers);
        // A negative layer count means that the first extra channel is the alpha channel of the flattened image.
        var sizeBytes = _isLarge ? 8 : 4;
        HasAlpha = ReadSectionLength(layers, _isLarge) > sizeBytes + 2
            && (short)ReadUInt16(layers + (2 * sizeBytes)) < 0;
        _pixelsAt = SkipSection(layers, _isLarge) + 2;
        RowBytes = (int)(((long)Width * Bits + 7) / 8);
        var packing = ReadUInt16(_pixelsAt - 2);
        if (packing > 1) throw ImageDecodeException.Unsupported("ZIP-compressed PSD image data is not supported.");
        if (packing == 1) _packedAt = ReadRowOffsets();
    }

    public int Width { get; }

    public int Height { get; }

    public int Channels { get; }

    /// <summary>The bits per channel: 1, 8, 16 or 32.</summary>
    public int Bits { get; }

    public PsdColorMode Colors { get; }

    public bool HasAlpha { get; }

    public byte[]? Profile { get; }

    /// <summary>
    /// The palette of an indexed image: 256 red values, then green, then blue. Empty for other color modes.
    /// </summary>
    public byte[] Palette { get; } = [];

    /// <summary>The length of one row of one channel in bytes.</summary>
    public int RowBytes { get; }

    /// <summary>Reads one row of one channel.</summary>
    /// <param name="channel">The zero-based channel index.</param>
    /// <param name="y">The zero-based row index, from the top.</param>
    /// <param name="row">The destination, with a length of <see cref="RowBytes"/>.</param>
    public void Read(int channel, int y, Span<byte> row)
    {
        var number = (channel * Height) + y;
        if (_packedAt is not null) Unpack(_packedAt[number], _packedAt[number + 1], row);
        else if (_pixelsAt + ((number + 1L) * RowBytes) is var end && end <= _bytes.Length)
            _bytes.AsSpan((int)(end - RowBytes), RowBytes).CopyTo(row);
        else throw ImageDecodeException.Damaged("PSD");
    }

    // Decodes PackBits, in which each count introduces either literal bytes or a repeated byte.
    private void Unpack(int at, int end, Span<byte> row)
    {
        var filled = 0;
        while (filled < row.Length && at + 1 < end)
        {
            var count = (int)(sbyte)_bytes[at++];
            if (count == sbyte.MinValue) continue;
            var length = Math.Min(Math.Abs(count) + 1, row.Length - filled);
            if (count < 0) row.Slice(filled, length).Fill(_bytes[at++]);
            else if (at + length > end) break;
            else _bytes.AsSpan(at, length).CopyTo(row[filled..]);
            if (count >= 0) at += length;
            filled += length;
        }
        if (filled < row.Length) throw ImageDecodeException.Damaged("PSD");
    }

    // Converts the table of compressed row lengths to start offsets, followed by the end offset of the last row.
    private int[] ReadRowOffsets()
    {
        var (rows, width) = ((long)Channels * Height, _isLarge ? 4 : 2);
        var at = _pixelsAt + (rows * width);
        if (at > _bytes.Length) throw ImageDecodeException.Damaged("PSD");
        var starts = new int[rows + 1];
        for (var i = 0; i < rows; i++)
        {
            starts[i] = (int)at;
            at += _isLarge ? ReadInt32(_pixelsAt + (i * 4)) : ReadUInt16(_pixelsAt + (i * 2));
            if (at > _bytes.Length || at < starts[i]) throw ImageDecodeException.Damaged("PSD");
        }
        starts[rows] = (int)at;
        return starts;
    }

    private byte[]? FindProfileResource(int at, int end)
    {
        while (at + 12 <= end)
        {
            var name = (_bytes[at + 6] / 2 * 2) + 2;
            if (at + 10 + name > end) return null;
            var (id, size, body) = (ReadUInt16(at + 4), ReadInt32(at + 6 + name), at + 10 + name);
            if (size < 0 || size > end - body) return null;
            if (id == ProfileResource) return _bytes[body..(body + size)];
            at = body + size + (size % 2);
        }
        return null;
    }

    // Returns the position after a length-prefixed section.
    private int SkipSection(int at, bool isWide)
    {
        var size = ReadSectionLength(at, isWide);
        var end = at + (isWide ? 8 : 4) + size;
        return size >= 0 && end + 2 <= _bytes.Length ? (int)end : throw ImageDecodeException.Damaged("PSD");
    }

    private long ReadSectionLength(int at, bool isWide) => isWide
        ? at + 8 <= _bytes.Length
            ? Math.Min(BinaryPrimitives.ReadInt64BigEndian(_bytes.AsSpan(at)), int.MaxValue)
            : throw ImageDecodeException.Damaged("PSD")
        : (uint)ReadInt32(at);

    private int ReadInt32(int at) => at + 4 <= _bytes.Length
        ? BinaryPrimitives.ReadInt32BigEndian(_bytes.AsSpan(at))
        : throw ImageDecodeException.Damaged("PSD");

    private int ReadUInt16(int at) => at + 2 <= _bytes.Length
        ? BinaryPrimitives.ReadUInt16BigEndian(_bytes.AsSpan(at))
        : throw ImageDecodeException.Damaged("PSD");
}
