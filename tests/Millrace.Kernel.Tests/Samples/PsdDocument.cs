using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>A layer of a <see cref="PsdDocument"/>.</summary>
/// <param name="Pixels">The pixels, or null for the records that delimit a group.</param>
internal sealed record PsdTestLayer(Raster? Pixels, int Left = 0, int Top = 0)
{
    public static PsdTestLayer Group { get; } = new(Pixels: null) { Block = ("lsct", [0, 0, 0, 1]), Blend = "pass" };

    public static PsdTestLayer GroupEnd { get; } = new(Pixels: null) { Block = ("lsct", [0, 0, 0, 3]) };

    public string Blend { get; init; } = "norm";

    public byte Opacity { get; init; } = 255;

    public bool IsHidden { get; init; }

    public bool IsClipped { get; init; }

    /// <summary>A mask, taken from the red channel, with its position and its value outside that area.</summary>
    public (Raster Pixels, int Left, int Top, byte Outside)? Mask { get; init; }

    public (string Key, byte[] Body)? Block { get; init; }
}

/// <summary>Writes Photoshop documents the way Photoshop does, in variants that ImageMagick cannot write.</summary>
/// <param name="Flattened">The flattened image, which determines the dimensions.</param>
/// <param name="Layers">The layers from bottom to top.</param>
internal sealed record PsdDocument(Raster Flattened, params PsdTestLayer[] Layers)
{
    public const int Gray = 1;
    public const int Rgb = 3;
    public const int Cmyk = 4;

    /// <summary>The color mode. Its number is also the number of color channels.</summary>
    public int Colors { get; init; } = Rgb;

    public int Bits { get; init; } = 8;

    /// <summary>The layer compression: 0 is none, 1 is PackBits, 2 is ZIP and 3 is ZIP with prediction.</summary>
    public int Compression { get; init; }

    public bool IsLarge { get; init; }

    /// <summary>If false, a white placeholder is written instead of the flattened image.</summary>
    public bool HasFlattened { get; init; } = true;

    public byte[]? Profile { get; init; }

    public byte[] Write()
    {
        var flattened = Raster.Paint(Flattened.Width, Flattened.Height, (x, y) =>
            HasFlattened ? Flattened[x, y] : ColorAssert.White);
        int[] channels = [.. Enumerable.Range(0, Colors), -1];
        byte[] resources =
        [
            .. Resource(1057, [0, 0, 0, 1, (byte)(HasFlattened ? 1 : 0), .. new byte[8], 0, 0, 0, 1]),
            .. Profile is null ? [] : Resource(1039, Profile),
        ];
        return
        [
            .. "8BPS"u8, .. Number(IsLarge ? 2 : 1, 2), .. new byte[6], .. Number(channels.Length, 2),
            .. Number(flattened.Height, 4), .. Number(flattened.Width, 4), .. Number(Bits, 2), .. Number(Colors, 2),
            .. new byte[4], .. Section(resources, 4), .. Section(LayerSection(), LengthBytes), 0, 0,
            .. channels.SelectMany(id => Rows(flattened, id, isMatted: true)).SelectMany(row => row),
        ];
    }

    private int LengthBytes => IsLarge ? 8 : 4;

    private static byte[] Number(long value, int bytes)
    {
        var all = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(all, value);
        return all[^bytes..];
    }

    private static byte[] Section(byte[] body, int lengthBytes) => [.. Number(body.Length, lengthBytes), .. body];

    private static byte[] Pad(byte[] body) => [.. body, .. new byte[-body.Length & 3]];

    private static byte[] Resource(int id, byte[] body) =>
        [.. "8BIM"u8, .. Number(id, 2), 0, 0, .. Section(body, 4), .. new byte[body.Length % 2]];

    private static byte[] Area(Raster? pixels, int left, int top) =>
    [
        .. Number(top, 4), .. Number(left, 4), .. Number(top + (pixels?.Height ?? 0), 4),
        .. Number(left + (pixels?.Width ?? 0), 4),
    ];

    private static byte[] Block(string key, byte[] body, int lengthBytes) =>
        [.. "8BIM"u8, .. Encoding.ASCII.GetBytes(key), .. Section(Pad(body), lengthBytes)];

    private byte[] LayerSection()
    {
        var channels = Layers.Select(Channels).ToList();
        byte[] layers =
        [
            .. Number(-Layers.Length, 2), .. Layers.Zip(channels, Record).SelectMany(record => record),
            .. channels.SelectMany(layer => layer.SelectMany(channel => channel.Data)),
        ];
        return Bits == 8
            ? [.. Section(Pad(layers), LengthBytes), .. new byte[4]]
            : [.. new byte[LengthBytes + 4], .. Block("Mt16", [], LengthBytes), .. Block("Lr16", layers, LengthBytes)];
    }

    private List<(int Id, byte[] Data)> Channels(PsdTestLayer layer)
    {
        var channels = Enumerable.Range(-1, Colors + 1)
            .Select(id => (id, layer.Pixels is null ? [0, 0] : Compress(Rows(layer.Pixels, id)))).ToList();
        if (layer.Mask is { } mask) channels.Add((-2, Compress(Rows(mask.Pixels, 0))));
        return channels;
    }

    private byte[] Record(PsdTestLayer layer, List<(int Id, byte[] Data)> channels)
    {
        byte[] mask = layer.Mask is { } m ? [.. Area(m.Pixels, m.Left, m.Top), m.Outside, 0, 0, 0] : [];
        byte[] blendRanges = [0, 0, 255, 255, 0, 0, 255, 255];
        var block = layer.Block is { } tagged ? Block(tagged.Key, tagged.Body, 4) : [];
        return
        [
            .. Area(layer.Pixels, layer.Left, layer.Top), .. Number(channels.Count, 2),
            .. channels.SelectMany(each => Number(each.Id, 2).Concat(Number(each.Data.Length, LengthBytes))),
            .. "8BIM"u8, .. Encoding.ASCII.GetBytes(layer.Blend), layer.Opacity, (byte)(layer.IsClipped ? 1 : 0),
            (byte)(layer.IsHidden ? 2 : 0), 0,
            .. Section([.. Section(mask, 4), .. Section(blendRanges, 4), 2, .. "ab"u8, 0, .. block], 4),
        ];
    }

    // CMYK is stored inverted, so red, green and blue serve as cyan, magenta and yellow. No black ink is used.
    private List<byte[]> Rows(Raster pixels, int id, bool isMatted = false) =>
        [.. Enumerable.Range(0, pixels.Height).Select(y => Enumerable.Range(0, pixels.Width).SelectMany(x =>
        {
            var at = ((y * pixels.Width) + x) * 4;
            var alpha = pixels.Rgba[at + 3] / 255.0;
            var value = id switch { -1 => alpha, 3 => 1, _ => pixels.Rgba[at + id] / 255.0 };
            if (isMatted && id >= 0) value = (value * alpha) + 1 - alpha;
            return Number((long)Math.Round(value * ((1 << Bits) - 1)), Bits / 8);
        }).ToArray())];

    private byte[] Compress(List<byte[]> rows)
    {
        if (Compression == 0) return [0, 0, .. rows.SelectMany(row => row)];
        if (Compression == 1)
        {
            var packed = rows.ConvertAll(PackBits);
            var lengths = packed.SelectMany(row => Number(row.Length, LengthBytes / 2));
            return [0, 1, .. lengths, .. packed.SelectMany(row => row)];
        }
        using var body = new MemoryStream();
        using (var deflate = new ZLibStream(body, CompressionLevel.Fastest, leaveOpen: true))
        {
            foreach (var row in rows) deflate.Write(Compression == 2 ? row : Differences(row));
        }
        return [0, (byte)Compression, .. body.ToArray()];
    }

    private static byte[] PackBits(byte[] row) => [.. row.Chunk(8).SelectMany(chunk =>
        chunk.Length > 1 && chunk.Distinct().Count() == 1
            ? [(byte)(1 - chunk.Length), chunk[0]]
            : chunk.Prepend((byte)(chunk.Length - 1)))];

    private byte[] Differences(byte[] row)
    {
        var samples = row.Chunk(Bits / 8).Select(bytes => bytes.Aggregate(0, (sum, low) => (sum << 8) | low)).ToList();
        var differences = samples.Zip(samples.Prepend(0), (sample, left) => sample - left);
        return [.. differences.SelectMany(difference => Number(difference, Bits / 8))];
    }
}
