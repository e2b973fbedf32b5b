using System.Buffers.Binary;
using System.Text;

namespace Millrace.Kernel.Decode;

/// <summary>Reads the big-endian fields of one section of a Photoshop document, in order.</summary>
/// <param name="bytes">The section. Reading past its end throws <see cref="ImageDecodeException"/>.</param>
/// <param name="isLarge">Whether the document is a PSB, in which some lengths have twice as many bytes.</param>
internal sealed class PsdReader(ArraySegment<byte> bytes, bool isLarge)
{
    private const int BlockHeaderBytes = 12;

    // The tagged blocks whose length has eight bytes in a PSB.
    private static readonly string[] LargeBlocks =
    [
        "LMsk", "Lr16", "Lr32", "Layr", "Mt16", "Mt32", "Mtrn", "Alph", "FMsk", "lnk2", "FEid", "FXid", "PxSD",
    ];

    public bool IsLarge => isLarge;

    /// <summary>The bytes that have not been read.</summary>
    public ArraySegment<byte> Rest { get; private set; } = bytes;

    public ArraySegment<byte> ReadBytes(long count)
    {
        if (count < 0 || count > Rest.Count) throw ImageDecodeException.Damaged("PSD");
        var taken = Rest[..(int)count];
        Rest = Rest[(int)count..];
        return taken;
    }

    public byte ReadByte() => ReadBytes(1)[0];

    public short ReadInt16() => BinaryPrimitives.ReadInt16BigEndian(ReadBytes(2));

    public int ReadInt32() => BinaryPrimitives.ReadInt32BigEndian(ReadBytes(4));

    /// <summary>Reads a length that has four bytes in a PSD and eight in a PSB.</summary>
    public long ReadLength() => isLarge ? BinaryPrimitives.ReadInt64BigEndian(ReadBytes(8)) : ReadInt32();

    /// <summary>Reads a four-character code.</summary>
    public string ReadKey() => Encoding.Latin1.GetString(ReadBytes(4));

    public PsdReader ReadSection(long length) => new(ReadBytes(length), isLarge);

    /// <summary>Reads tagged blocks, up to the first one that is malformed.</summary>
    public Dictionary<string, ArraySegment<byte>> ReadBlocks()
    {
        var blocks = new Dictionary<string, ArraySegment<byte>>(StringComparer.Ordinal);
        while (SkipToBlock())
        {
            var isWide = ReadKey() == "8B64";
            var key = ReadKey();
            isWide = isLarge && (isWide || LargeBlocks.Contains(key));
            if (isWide && Rest.Count < sizeof(long)) break;
            var length = isWide ? ReadLength() : ReadInt32();
            if (length < 0 || length > Rest.Count) break;
            blocks[key] = ReadBytes(length);
        }
        return blocks;
    }

    // Programs pad blocks to a multiple of one, two or four bytes.
    private bool SkipToBlock()
    {
        for (var padding = 0; padding < 4 && Rest.Count >= BlockHeaderBytes; padding++)
        {
            if (Rest.AsSpan().StartsWith("8BIM"u8) || Rest.AsSpan().StartsWith("8B64"u8)) return true;
            ReadByte();
        }
        return false;
    }
}
