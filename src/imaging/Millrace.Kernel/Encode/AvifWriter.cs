using System.Buffers.Binary;
using System.Text;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>Wraps one 8-bit AV1 still picture in an AVIF file.</summary>
internal static class AvifWriter
{
    /// <summary>The sRGB primaries in ITU-T H.273.</summary>
    public const byte Primaries = 1;

    /// <summary>The sRGB transfer function in ITU-T H.273.</summary>
    public const byte Transfer = 13;

    /// <summary>The BT.601 matrix in ITU-T H.273.</summary>
    public const byte Matrix = 6;

    private const byte Essential = 0x80;
    private const byte FullRange = 0x80;
    private const int BoxHeader = 8;

    /// <param name="data">The encoder's output: a temporal delimiter, a sequence header and a frame.</param>
    public static byte[] Write(ReadOnlySpan<byte> data, PlanarImage image, CopyrightNotices notices)
    {
        if (data.StartsWith((ReadOnlySpan<byte>)[0x12, 0])) data = data[2..];
        // A reduced sequence header starts with 3 bits of profile, 2 flags and 5 bits of level.
        var start = BinaryPrimitives.ReadUInt16BigEndian(data[2..]);
        var chroma = image.IsGray ? 0x1C : image.Sampling == 2 ? 0x0C : 0;
        byte[] configuration = [0x81, (byte)((start >> 13 << 5) | ((start >> 6) & 31)), (byte)chroma, 0];
        List<Item> items = [new(1, "av01\0", data.ToArray())];
        if (notices.Exif.Write() is { } exif) items.Add(new(2, "Exif\0", [0, 0, 0, 0, .. exif]));
        if (notices.Xmp is { } xmp) items.Add(new(3, "mime\0application/rdf+xml\0", xmp));
        var type = Box("ftyp", [.. "avif\0\0\0\0avifmif1miaf"u8]);
        var offset = type.Length + CreateMeta(image, configuration, items, 0).Length + BoxHeader;
        var meta = CreateMeta(image, configuration, items, offset);
        return [.. type, .. meta, .. Box("mdat", Join(items, item => item.Data))];
    }

    // The picture is the first item, and has all four properties. The other items describe it.
    private static byte[] CreateMeta(
        PlanarImage image, byte[] configuration, List<Item> items, int offset) => FullBox("meta",
    [
        .. FullBox("hdlr", [0, 0, 0, 0, .. "pict"u8, .. new byte[13]]),
        .. FullBox("pitm", [0, 1]),
        .. FullBox("iloc", [0x44, 0, 0, (byte)items.Count, .. Join(items, item =>
        [
            0, item.Id, 0, 0, 0, 1,
            .. ToBytes(offset + items.TakeWhile(one => one != item).Sum(one => one.Data.Length)),
            .. ToBytes(item.Data.Length),
        ])]),
        .. FullBox("iinf", [0, (byte)items.Count, .. Join(items, item =>
            Box("infe", [2, 0, 0, 0, 0, item.Id, 0, 0, .. Encoding.ASCII.GetBytes(item.Type)]))]),
        .. items.Count == 1 ? [] : FullBox("iref", Join(items[1..], item => Box("cdsc", [0, item.Id, 0, 1, 0, 1]))),
        .. Box("iprp",
        [
            .. Box("ipco",
            [
                .. FullBox("ispe", [.. ToBytes(image.Width), .. ToBytes(image.Height)]),
                .. FullBox("pixi", image.IsGray ? [1, 8] : [3, 8, 8, 8]),
                .. Box("av1C", configuration),
                .. Box("colr", [.. "nclx"u8, 0, Primaries, 0, Transfer, 0, Matrix, FullRange]),
            ]),
            .. FullBox("ipma", [0, 0, 0, 1, 0, 1, 4, 1, 2, Essential | 3, 4]),
        ]),
    ]);

    private static byte[] Join(List<Item> items, Func<Item, byte[]> write) =>
        items.Aggregate(Array.Empty<byte>(), (bytes, item) => [.. bytes, .. write(item)]);

    private static byte[] FullBox(string kind, ReadOnlySpan<byte> body) => Box(kind, [0, 0, 0, 0, .. body]);

    private static byte[] Box(string kind, ReadOnlySpan<byte> body) =>
        [.. ToBytes(BoxHeader + body.Length), .. Encoding.ASCII.GetBytes(kind), .. body];

    private static byte[] ToBytes(int value) =>
        [(byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value];

    /// <param name="Type">The four-character type, and the strings that follow it in the item's description.</param>
    private sealed record Item(byte Id, string Type, byte[] Data);
}
