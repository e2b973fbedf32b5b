using System.Buffers.Binary;
using System.Text;

namespace Millrace.Imaging.Formats.Heif;

/// <summary>
/// The coded data and the properties of the primary image of a HEIC or AVIF file, for decoding without libheif. Only
/// the common layouts are supported: an opaque image or a grid of tiles, stored in the file itself.
/// </summary>
public sealed class HeifImage
{
    private const int BoxesCap = 1024;
    private const int TilesMax = 1024;

    // The properties are searched and copied once per tile, so their size is limited too.
    private const int TilePropertyBytesMax = 8 << 20;

    private static readonly string[] KnownProperties =
        ["ispe", "pixi", "colr", "pasp", "clli", "hvcC", "av1C", "clap", "irot", "imir"];

    private HeifImage(HeifLocations locations, ImageHeader header) =>
        (Locations, Width, Height) = (locations, header.Width, header.Height);

    /// <summary>The stored width, without any cropped columns at the right.</summary>
    public int Width { get; private set; }

    /// <summary>The stored height, without any cropped rows at the bottom.</summary>
    public int Height { get; private set; }

    /// <summary>The declared rotation and mirroring as an Exif orientation, 1 to 8.</summary>
    public int Orientation { get; private set; } = 1;

    /// <summary>Whether the image is a grid, whose last tiles can extend beyond the image.</summary>
    public bool IsGrid { get; private set; }

    /// <summary>The number of tiles per row.</summary>
    public int Columns { get; private set; } = 1;

    /// <summary>The tiles in row-major order. An image without a grid is one tile.</summary>
    public IReadOnlyList<HeifTile> Tiles { get; private set; } = [];

    /// <summary>The ICC profile, or null.</summary>
    public byte[]? Profile { get; private set; }

    /// <summary>The declared color encoding, or null if only the coded data has it.</summary>
    public CodePoints? Color { get; private set; }

    private HeifLocations Locations { get; }

    /// <summary>Reads the primary image. Returns null if the file is invalid or its layout is not supported.</summary>
    public static HeifImage? Read(byte[] bytes, ImageHeader header)
    {
        if (HeifItems.ReadPrimaryId(bytes) is not { } primary || !HeifItems.IsComplete(bytes) || HasAlpha(bytes))
            return null;
        if (HeifLocations.Read(bytes) is not { } locations) return null;
        var image = new HeifImage(locations, header);
        var properties = ReadProperties(bytes, primary);
        if (properties is null || !image.ReadTiles(bytes, primary, header)) return null;
        return image.ReadGeometry(bytes, properties) && image.ReadColor(properties) ? image : null;
    }

    /// <summary>Returns the data of all items of a four-character type. An item without data is empty.</summary>
    public List<ReadOnlyMemory<byte>> FindItems(byte[] bytes, ReadOnlySpan<byte> type) =>
        [.. HeifItems.FindIds(bytes, type).Select(id => Locations.Find(id).GetValueOrDefault())];

    private static bool HasAlpha(ReadOnlySpan<byte> bytes) => HeifItems.FindBox(bytes, "iprp"u8) is var properties
        && (properties.IndexOf("auxiliary:alpha"u8) >= 0 || properties.IndexOf(":auxid:1"u8) >= 0);

    // Returns null if the item has an unknown property, which might change how it must be displayed.
    private static List<(string Kind, byte[] Body)>? ReadProperties(ReadOnlySpan<byte> bytes, uint item)
    {
        var boxes = HeifItems.FindBox(bytes, "iprp"u8);
        if (!AvifHeader.TryFind(boxes, "ipco"u8, out var all) || !AvifHeader.TryFind(boxes, "ipma"u8, out var map))
            return null;
        if (!AvifHeader.Associations.TryFind(map, item, out var associations)) return null;
        var found = new List<(string Kind, byte[] Body)>();
        var walk = new BoxReader(all, BoxesCap);
        for (var index = 1; walk.TryReadNext(out var box); index++)
        {
            if (associations.Contains(index)) found.Add((Encoding.Latin1.GetString(box.Kind), box.Body.ToArray()));
        }
        return found.TrueForAll(one => KnownProperties.Contains(one.Kind)) ? found : null;
    }

    private bool ReadTiles(byte[] bytes, uint primary, ImageHeader header)
    {
        IsGrid = HeifItems.FindIds(bytes, "grid"u8).Contains(primary);
        var ids = IsGrid ? ReadGrid(bytes, primary) : [primary];
        var (type, configuration) = header.Format == ImageFormat.Avif ? ("av01", "av1C") : ("hvc1", "hvcC");
        if (ids is null || !HeifItems.FindIds(bytes, Encoding.Latin1.GetBytes(type)).IsSupersetOf(ids)) return false;
        if ((long)ids.Length * HeifItems.FindBox(bytes, "iprp"u8).Length > TilePropertyBytesMax) return false;
        Tiles = [.. ids.Select(id => ReadTile(bytes, id, configuration)).OfType<HeifTile>()];
        // A grid without its own color properties has those of its first tile.
        return Tiles.Count == ids.Length && ReadColor(ReadProperties(bytes, ids[0])!);
    }

    private HeifTile? ReadTile(byte[] bytes, uint id, string configuration)
    {
        var properties = ReadProperties(bytes, id) ?? [];
        if (IsGrid && properties.Exists(IsTransformation)) return null;
        return properties.Find(one => one.Kind == configuration).Body is { } body && Locations.Find(id) is { } data
            ? new(body, data)
            : null;
    }

    // A grid has a version, flags, the rows and columns minus one, and its size in 16-bit or 32-bit fields.
    private uint[]? ReadGrid(byte[] bytes, uint primary)
    {
        if (Locations.Find(primary).GetValueOrDefault().Span is not [0, 0, var rows, var columns, _, _, _, _] grid)
            return null;
        var size = (BinaryPrimitives.ReadUInt16BigEndian(grid[4..]), BinaryPrimitives.ReadUInt16BigEndian(grid[6..]));
        Columns = columns + 1;
        var ids = HeifItems.ReadReferences(bytes).Find(one => one.Kind == "dimg" && one.From == primary)?.To;
        return size == (Width, Height) && ids?.Length == Columns * (rows + 1) && ids.Length <= TilesMax ? ids : null;
    }

    private static bool IsTransformation((string Kind, byte[] Body) property) =>
        property is ("clap" or "imir", _) or ("irot", not [0]);

    private bool ReadGeometry(byte[] bytes, List<(string Kind, byte[] Body)> properties)
    {
        if (!properties.Exists(IsTransformation)) return true;
        if (HeifGeometry.Extract(bytes)?.Geometry is not { Crop: null or (0, 0, _, _) } geometry) return false;
        if (geometry.Crop is { } crop) (Width, Height) = (crop.Width, crop.Height);
        // Swapping top and bottom equals a half turn followed by swapping left and right.
        var turns = (geometry.QuarterTurns + (geometry.Mirror == 0 ? 2 : 0)) % 4;
        Orientation = (geometry.Mirror is null ? (ReadOnlySpan<int>)[1, 8, 3, 6] : [2, 7, 4, 5])[turns];
        return true;
    }

    private bool ReadColor(List<(string Kind, byte[] Body)> properties)
    {
        foreach (var (_, body) in properties.Where(one => one.Kind == "colr"))
        {
            if (body.AsSpan().StartsWith("prof"u8) || body.AsSpan().StartsWith("rICC"u8)) Profile = body[4..];
            else if (CodePoints.Read(body) is { } color) Color = color;
            else return false;
        }
        return true;
    }
}

/// <summary>One coded image.</summary>
/// <param name="Configuration">The body of its decoder configuration box (av1C or hvcC).</param>
public sealed record HeifTile(byte[] Configuration, ReadOnlyMemory<byte> Data);

/// <summary>A color encoding as code points of ITU-T H.273.</summary>
public readonly record struct CodePoints(int Primaries, int Transfer, int Matrix, bool IsFullRange)
{
    /// <summary>Reads the body of a colr box. Returns null if it has no valid code points.</summary>
    internal static CodePoints? Read(ReadOnlySpan<byte> body) =>
        body is [(byte)'n', _, _, (byte)'x', 0, var primaries, 0, var transfer, 0, var matrix, var flags]
            ? new(primaries, transfer, matrix, IsFullRange: flags >= 0x80)
            : null;
}
