using System.Buffers.Binary;

namespace Millrace.Imaging.Formats.Png;

/// <summary>Enumerates the chunks of a PNG up to the first one that is truncated. Checksums are not verified.</summary>
/// <param name="png">The file from its signature on.</param>
public ref struct PngChunks(ReadOnlySpan<byte> png)
{
    public const int SignatureBytes = 8;

    private const int HeaderChunksCap = 1024;

    private readonly ByteReader _reader = new(png);

    public PngChunk Current { get; private set; }

    /// <summary>The end of the last chunk that was read, or of the signature.</summary>
    public int Position { get; private set; } = SignatureBytes;

    /// <summary>Returns the body of a chunk that precedes the pixel data, or an empty span.</summary>
    public static ReadOnlySpan<byte> FindInHeader(ReadOnlySpan<byte> png, scoped ReadOnlySpan<byte> kind)
    {
        var chunks = new PngChunks(png);
        for (var i = 0; i < HeaderChunksCap && chunks.MoveNext() && !chunks.Current.Is("IDAT"u8); i++)
        {
            if (chunks.Current.Is(kind)) return chunks.Current.Body;
        }
        return [];
    }

    public readonly PngChunks GetEnumerator() => this;

    public bool MoveNext()
    {
        if (!_reader.TryUInt32(Position, out var bodyBytes)) return false;
        var length = PngChunk.FramingBytes + (long)bodyBytes;
        if (length > _reader.Length - Position) return false;
        Current = new(Position, _reader.Slice(Position, length));
        Position += (int)length;
        return true;
    }
}

/// <summary>A complete chunk: its length, its four-character type, its body and its checksum.</summary>
/// <param name="start">The position of the chunk in the file.</param>
public readonly ref struct PngChunk(int start, ReadOnlySpan<byte> bytes)
{
    public const int FramingBytes = 12;

    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public ReadOnlySpan<byte> Kind => Bytes[4..8];

    public ReadOnlySpan<byte> Body => Bytes[8..^4];

    /// <summary>The position of the body in the file. The checksum follows it.</summary>
    public Range BodyRange => (start + 8)..(start + Bytes.Length - 4);

    /// <summary>The bytes that the checksum covers.</summary>
    public ReadOnlySpan<byte> KindAndBody => Bytes[4..^4];

    public uint Checksum => BinaryPrimitives.ReadUInt32BigEndian(Bytes[^4..]);

    public bool IsText => Is("tEXt"u8) || Is("zTXt"u8) || Is("iTXt"u8);

    public bool Is(ReadOnlySpan<byte> kind) => Kind.SequenceEqual(kind);
}
