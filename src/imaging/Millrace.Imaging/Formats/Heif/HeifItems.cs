using System.Text;

namespace Millrace.Imaging.Formats.Heif;

/// <summary>Reads the items of a HEIC or AVIF file and the references between them (ISO/IEC 14496-12, 8.11).</summary>
public static class HeifItems
{
    // Each tile of a grid is an item, and a grid has at most 65,535 tiles.
    private const int BoxesCap = 70_000;

    /// <summary>Returns whether the file contains all the bytes that its top-level boxes declare.</summary>
    public static bool IsComplete(ReadOnlySpan<byte> bytes)
    {
        var walk = new BoxReader(bytes, BoxesCap);
        while (walk.TryReadNext(out _))
        {
            if (walk.Position > bytes.Length) return false;
        }
        return true;
    }

    /// <summary>Returns whether the colors of the primary image are premultiplied by its alpha channel.</summary>
    public static bool IsPremultiplied(ReadOnlySpan<byte> bytes)
    {
        var primary = ReadPrimaryId(bytes);
        return ReadReferences(bytes).Exists(one => one.Kind == "prem" && one.From == primary);
    }

    /// <summary>Returns whether the file contains a thumbnail.</summary>
    public static bool HasThumbnail(ReadOnlySpan<byte> bytes) =>
        ReadReferences(bytes).Exists(one => one.Kind == "thmb");

    /// <summary>Returns the body of a child of the meta box, or an empty span if there is none.</summary>
    internal static ReadOnlySpan<byte> FindBox(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> kind) =>
        AvifHeader.TryFind(bytes, "meta"u8, out var meta) && meta.Length >= 4
        && AvifHeader.TryFind(meta[4..], kind, out var body) ? body : [];

    internal static uint? ReadPrimaryId(ReadOnlySpan<byte> bytes) =>
        AvifHeader.TryReadItemId(FindBox(bytes, "pitm"u8), 4, out var id) ? id : null;

    /// <summary>Returns the IDs of the items with the given four-character type.</summary>
    internal static HashSet<uint> FindIds(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> type)
    {
        var walk = ReadEntries(bytes);
        var ids = new HashSet<uint>();
        while (walk.TryReadNext(out var box))
        {
            // Versions 2 and 3 of an entry have a type, and an ID of two and four bytes.
            if (box.Body is not [(2 or 3) and var version, ..]) continue;
            var size = version == 2 ? 2 : 4;
            if (new ByteReader(box.Body).MatchesAt(size + 6, type)) ids.Add(ReadId(box.Body.Slice(4, size)));
        }
        return ids;
    }

    /// <summary>Clears the flag that keeps an item, such as a tile, from being displayed on its own.</summary>
    internal static void UnhideAll(byte[] bytes)
    {
        var walk = ReadEntries(bytes);
        while (walk.TryReadNext(out var box))
        {
            if (box.Body.Length >= 4 && bytes.AsSpan().Overlaps(box.Body, out var at)) bytes[at + 3] &= 0xFE;
        }
    }

    internal static List<HeifReference> ReadReferences(ReadOnlySpan<byte> bytes)
    {
        var list = FindBox(bytes, "iref"u8);
        var size = list is [0, ..] ? 2 : 4;
        var walk = new BoxReader(new ByteReader(list).From(4), BoxesCap);
        var references = new List<HeifReference>();
        while (walk.TryReadNext(out var box) && box.Body.Length >= size + 2)
        {
            var targets = box.Body[(size + 2)..];
            var to = new uint[Math.Min(ReadId(box.Body.Slice(size, 2)), targets.Length / size)];
            for (var i = 0; i < to.Length; i++) to[i] = ReadId(targets.Slice(i * size, size));
            references.Add(new(Encoding.Latin1.GetString(box.Kind), ReadId(box.Body[..size]), to));
        }
        return references;
    }

    private static BoxReader ReadEntries(ReadOnlySpan<byte> bytes)
    {
        var list = FindBox(bytes, "iinf"u8);
        return new(new ByteReader(list).From(list is [0, ..] ? 6 : 8), BoxesCap);
    }

    private static uint ReadId(ReadOnlySpan<byte> bytes)
    {
        var id = 0u;
        foreach (var value in bytes) id = (id << 8) | value;
        return id;
    }
}

/// <summary>A reference of a four-character kind from one item to others.</summary>
internal sealed record HeifReference(string Kind, uint From, uint[] To);
