using System.Buffers.Binary;
using System.Text;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Sets HEIC properties that the command-line encoder cannot write.</summary>
internal static class HeicFile
{
    /// <summary>Adds a rotation property. The angle is in 90-degree steps, counterclockwise.</summary>
    public static byte[] Rotated(byte[] heic, int quarters) => Replace(heic, "irot"u8, (byte)quarters);

    /// <summary>Adds a mirror property. Axis 0 swaps top and bottom, and axis 1 swaps left and right.</summary>
    public static byte[] Mirrored(byte[] heic, int axis) => Replace(heic, "imir"u8, (byte)axis);

    /// <summary>Adds essential properties to a file with one item. The metadata moves to the end of the file.</summary>
    public static byte[] WithProperties(byte[] file, IReadOnlyList<(string Kind, byte[] Body)> added)
    {
        const int FullBoxBytes = 4, CountAt = 10;
        var meta = Read(file).Single(box => box.Kind == "meta").Body;
        var boxes = Read(meta[FullBoxBytes..]);
        var items = Read(boxes.Single(box => box.Kind == "iprp").Body);
        var (properties, associations) = (Read(items[0].Body), items[1].Body);
        associations[CountAt] += (byte)added.Count;
        var indices = added.Select((_, i) => (byte)(0x80 | (properties.Count + i + 1)));
        var changed = Write([("ipco", Write([.. properties, .. added])), ("ipma", [.. associations, .. indices])]);
        var children = Write(boxes.Select(box => box.Kind == "iprp" ? (box.Kind, changed) : box));
        return Write(
        [
            .. Read(file).Select(box => box.Kind == "meta" ? ("free", box.Body) : box),
            ("meta", [.. meta[..FullBoxBytes], .. children]),
        ]);
    }

    /// <summary>Returns the body of a crop property. The offsets are those of its center.</summary>
    public static byte[] CreateAperture(int width, int height, int x, int y) =>
        [.. new[] { width, 1, height, 1, x, 1, y, 1 }.SelectMany(ToBytes)];

    /// <summary>Changes the declared dimensions without changing the encoded image.</summary>
    public static byte[] WithDimensions(byte[] heic, int width, int height)
    {
        var changed = heic.ToArray();
        for (var rest = changed.AsSpan(); rest.IndexOf("ispe"u8) is >= 0 and var at;)
        {
            rest = rest[(at + 8)..];
            BinaryPrimitives.WriteInt32BigEndian(rest, width);
            BinaryPrimitives.WriteInt32BigEndian(rest[4..], height);
        }
        return changed;
    }

    private static List<(string Kind, byte[] Body)> Read(byte[] bytes)
    {
        var boxes = new List<(string, byte[])>();
        for (var rest = bytes.AsSpan(); !rest.IsEmpty;)
        {
            var size = BinaryPrimitives.ReadInt32BigEndian(rest);
            boxes.Add((Encoding.ASCII.GetString(rest[4..8]), rest[8..size].ToArray()));
            rest = rest[size..];
        }
        return boxes;
    }

    private static byte[] Write(IEnumerable<(string Kind, byte[] Body)> boxes) =>
    [
        .. boxes.SelectMany(
            box => ToBytes(8 + box.Body.Length).Concat(Encoding.ASCII.GetBytes(box.Kind)).Concat(box.Body)),
    ];

    private static byte[] ToBytes(int number) => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(number));

    // Overwrites the pixi (bit depth) property, which decoders do not need. An image with alpha has two such
    // properties.
    private static byte[] Replace(byte[] heic, ReadOnlySpan<byte> by, byte value)
    {
        var changed = heic.ToArray();
        var at = changed.AsSpan().IndexOf("pixi"u8);
        Assert.True(at > 0, "The encoder did not write a pixi property.");
        by.CopyTo(changed.AsSpan(at));
        changed[at + 4] = value;
        return changed;
    }
}
