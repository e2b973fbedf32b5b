using System.Text;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Bench.Comparison;

/// <summary>Joins small HEIC files into one image with a grid of tiles, which is how phones store a photo.</summary>
internal static class HeicGrid
{
    public const int TileSide = 512;

    private const int BoxHeaderBytes = 8;
    private const byte Essential = 0x80;
    private const byte GridId = 1;

    /// <summary>Returns the number of tiles that cover a side of the image.</summary>
    public static int CountTiles(int pixels) => (pixels + TileSide - 1) / TileSide;

    /// <param name="files">At most 254 tiles in row-major order, all encoded with the same settings.</param>
    public static byte[] Write(IEnumerable<byte[]> files, int width, int height)
    {
        List<HeifTile> tiles = [.. files.Select(file => HeifImage.Read(file, HeaderProbe.Read(file).Value!)!.Tiles[0])];
        var (lastRow, lastColumn) = ((byte)(CountTiles(height) - 1), (byte)(CountTiles(width) - 1));
        byte[] grid = [0, 0, lastRow, lastColumn, .. ToUInt16(width), .. ToUInt16(height)];
        List<byte[]> items = [grid, .. tiles.Select(tile => tile.Data.ToArray())];
        var description = Describe(tiles.Count, tiles[0].Configuration, width, height);
        var type = Box("ftyp", [.. "heic\0\0\0\0mif1heicmiaf"u8]);
        var dataOffset = type.Length + CreateMeta(0).Length + BoxHeaderBytes;
        return [.. type, .. CreateMeta(dataOffset), .. Box("mdat", [.. items.SelectMany(item => item)])];

        byte[] CreateMeta(int offset) => FullBox("meta", [.. description, .. Locate(items, offset)]);
    }

    private static byte[] Describe(int tiles, byte[] configuration, int width, int height)
    {
        var ids = Enumerable.Range(GridId + 1, tiles).Select(id => (byte)id).ToList();
        byte[] properties =
        [
            .. FullBox("ispe", [.. ToUInt32(width), .. ToUInt32(height)]),
            .. FullBox("ispe", [.. ToUInt32(TileSide), .. ToUInt32(TileSide)]),
            .. Box("hvcC", configuration),
        ];
        byte[] associations =
        [
            .. ToUInt32(tiles + 1), 0, GridId, 1, 1, .. ids.SelectMany(id => new byte[] { 0, id, 2, 2, Essential | 3 }),
        ];
        byte[] entries =
        [
            .. Box("infe", [2, 0, 0, 0, 0, GridId, 0, 0, .. "grid\0"u8]),
            // The flag hides a tile from viewers.
            .. ids.SelectMany(id => Box("infe", [2, 0, 0, 1, 0, id, 0, 0, .. "hvc1\0"u8])),
        ];
        return
        [
            .. FullBox("hdlr", [0, 0, 0, 0, .. "pict"u8, .. new byte[13]]),
            .. FullBox("pitm", [0, GridId]),
            .. FullBox("iinf", [.. ToUInt16(tiles + 1), .. entries]),
            .. FullBox("iref", Box("dimg", [0, GridId, .. ToUInt16(tiles), .. ids.SelectMany(id => ToUInt16(id))])),
            .. Box("iprp", [.. Box("ipco", properties), .. FullBox("ipma", associations)]),
        ];
    }

    // Each item has one extent, whose offset and length have four bytes each.
    private static byte[] Locate(List<byte[]> items, int offset)
    {
        List<byte> body = [0x44, 0, .. ToUInt16(items.Count)];
        foreach (var (index, item) in items.Index())
        {
            body.AddRange([.. ToUInt16(GridId + index), 0, 0, 0, 1, .. ToUInt32(offset), .. ToUInt32(item.Length)]);
            offset += item.Length;
        }
        return FullBox("iloc", [.. body]);
    }

    private static byte[] FullBox(string kind, byte[] body) => Box(kind, [0, 0, 0, 0, .. body]);

    private static byte[] Box(string kind, byte[] body) =>
        [.. ToUInt32(BoxHeaderBytes + body.Length), .. Encoding.ASCII.GetBytes(kind), .. body];

    private static byte[] ToUInt16(int value) => [(byte)(value >> 8), (byte)value];

    private static byte[] ToUInt32(int value) => [.. ToUInt16(value >> 16), .. ToUInt16(value)];
}
