using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Probing;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.FastPath;

/// <summary>An 8-bit RGB or RGBA PNG without interlacing, which is decoded row by row.</summary>
/// <param name="decoded">The <see cref="SourceFile.Pixels"/>, which replace those in the file.</param>
internal sealed class PngSource(byte[] bytes, ImageHeader header, int pixelBytes, NetVips.Image? decoded)
    : IPlanarSource
{
    private const int ProfileBytesMax = 1 << 20;

    // zlib-ng is slower if it returns single rows, because it must then copy most matches from its own window.
    private const int BatchBytes = 80_000;

    private static readonly string[] HarmlessChunks =
        ["IHDR", "IEND", "gAMA", "cHRM", "sRGB", "cICP", "pHYs", "tIME", "bKGD", "sBIT", "iDOT", "eXIf"];

    private readonly SampleLayout _layout = new(header.Width, header.Height)
    {
        Orientation = header.Shape?.Orientation ?? ImageShape.Upright,
    };

    private readonly List<Range> _data = [];
    private bool _hasMetadata;

    public (int Width, int Height) Size => _layout.OrientedSize;

    public ReadOnlyMemory<byte> Profile { get; private set; }

    public int PixelBytes => pixelBytes;

    /// <summary>Whether <see cref="ReadRows(Func{ReadOnlySpan{byte}, bool})"/> has succeeded.</summary>
    public bool IsDecoded { get; private set; }

    public static PngSource? Open(byte[] bytes, ImageHeader header, NetVips.Image? decoded = null)
    {
        // The bit depth, color type, compression, filter and interlace method follow the size.
        if (bytes.AsSpan(24) is not [8, (2 or 6) and var type, 0, 0, 0, ..]) return null;
        var source = new PngSource(bytes, header, type == 2 ? 3 : 4, decoded);
        return HeaderProbe.ReadColor(bytes, ImageFormat.Png) is null && source.ReadChunks() ? source : null;
    }

    // libvips reads Exif and XMP from the header, wherever and however they are stored.
    public CopyrightNotices ReadNotices()
    {
        if (!_hasMetadata) return CopyrightNotices.None;
        using var image = Vips.Load(bytes);
        return SourceMetadata.ReadNotices(image);
    }

    public PlanarImage? Resize(Framing framing)
    {
        // Most transparent images have transparent pixels in the first row. Finding them there saves decompression.
        if (pixelBytes == 4 && decoded is null && !ReadRows(Transparency.IsOpaque, count: 1)) return null;
        using var resizer = SampleResizer.Create(_layout, framing);
        return resizer is not null && ReadRows(row =>
        {
            if (pixelBytes == 4 && !Transparency.IsOpaque(row)) return false;
            resizer.AddPixels(row, pixelBytes);
            return true;
        }) ? resizer.Finish() : null;
    }

    /// <summary>Decodes all rows. Returns false if the data is corrupt or the consumer rejects a row.</summary>
    public bool ReadRows(Func<ReadOnlySpan<byte>, bool> consumer) =>
        IsDecoded = decoded is null ? ReadRows(consumer, header.Height) : ImageRows.ReadWhile(decoded, consumer);

    private bool ReadRows(Func<ReadOnlySpan<byte>, bool> consumer, int count)
    {
        try
        {
            using var inflated = (count == header.Height ? InflateWhole() : null) ?? (Stream)InflateInBatches();
            var rows = new PngRows(inflated, header.Width * pixelBytes, pixelBytes);
            for (var y = 0; y < count; y++)
            {
                if (!consumer(rows.Read())) return false;
            }
            return count < header.Height || inflated.ReadByte() < 0;
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException)
        {
            return false;
        }
    }

    private BufferedStream InflateInBatches() =>
        new(new ZLibStream(new ChunkStream(bytes, _data), CompressionMode.Decompress), BatchBytes);

    // Returns null if libdeflate is missing, or if the data is too large or corrupt.
    private PooledStream? InflateWhole()
    {
        var length = (((long)header.Width * pixelBytes) + 1) * header.Height;
        if (!DeflateLibrary.Accepts(length + bytes.Length)) return null;
        using var packed = new PooledStream(bytes.Length);
        foreach (var part in _data) packed.Write(bytes.AsSpan(part));
        var inflated = new PooledStream((int)length);
        if (DeflateLibrary.TryDecompress(packed.Bytes[..(int)packed.Position], inflated.Bytes)) return inflated;
        inflated.Dispose();
        return null;
    }

    private bool ReadChunks()
    {
        foreach (var chunk in new PngChunks(bytes))
        {
            if (Crc32.HashToUInt32(chunk.KindAndBody) != chunk.Checksum || !ReadChunk(chunk)) return false;
            if (chunk.Is("IEND"u8)) return true;
        }
        return false;
    }

    private bool ReadChunk(PngChunk chunk)
    {
        var (kind, body) = (Encoding.Latin1.GetString(chunk.Kind), chunk.BodyRange);
        if (kind == "iCCP") return Profile.IsEmpty && _data.Count == 0 && ReadProfile(body);
        if (chunk.IsText)
        {
            // libvips reads XMP from these chunks, and other programs store Exif in a "Raw profile".
            _hasMetadata |= chunk.Body.StartsWith("XML:"u8);
            return !chunk.Body.StartsWith("Raw profile"u8);
        }
        _hasMetadata |= kind == "eXIf";
        if (kind != "IDAT") return HarmlessChunks.Contains(kind);
        var isAdjacent = _data.Count == 0 || _data[^1].End.Value + PngChunk.FramingBytes == body.Start.Value;
        _data.Add(body);
        return isAdjacent;
    }

    // The profile follows its name, a null byte and the compression method.
    private bool ReadProfile(Range body)
    {
        var start = body.Start.Value + bytes.AsSpan(body).IndexOf((byte)0) + 2;
        if (start > body.End.Value) return false;
        try
        {
            using var stream = new ZLibStream(new ChunkStream(bytes, [start..body.End]), CompressionMode.Decompress);
            Span<byte> size = stackalloc byte[sizeof(int)];
            stream.ReadExactly(size);
            var profile = new byte[Math.Clamp(BinaryPrimitives.ReadInt32BigEndian(size), size.Length, ProfileBytesMax)];
            size.CopyTo(profile);
            stream.ReadExactly(profile.AsSpan(size.Length));
            Profile = profile;
            return stream.ReadByte() < 0;
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException)
        {
            return false;
        }
    }
}
