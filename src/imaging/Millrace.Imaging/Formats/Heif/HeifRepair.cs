using System.Buffers.Binary;

namespace Millrace.Imaging.Formats.Heif;

/// <summary>
/// Adjusts valid HEIC and AVIF files that libheif or libvips would reject. No data moves, so all offsets stay valid.
/// </summary>
public static class HeifRepair
{
    private const int BoxHeader = 8;

    /// <summary>
    /// Declares an animated AVIF as a still image, and detaches tone-mapped items (tmap). iOS 18 adds such an item to
    /// combine a photo with its HDR gain map, and libheif before 1.18 rejects every reference to it.
    /// </summary>
    /// <returns>A repaired copy, or the same array if no repair is needed.</returns>
    public static byte[] Apply(byte[] bytes)
    {
        var needsBrand = AvifHeader.Matches(bytes) && !new ByteReader(bytes).MatchesAt(BoxHeader, "avif"u8);
        var toneMaps = HeifItems.FindIds(bytes, "tmap"u8);
        if (!needsBrand && toneMaps.Count == 0) return bytes;
        var repaired = bytes.ToArray();
        if (needsBrand) "avif"u8.CopyTo(repaired.AsSpan(BoxHeader));
        if (toneMaps.Count == 0) return repaired;
        var references = HeifItems.ReadReferences(repaired);
        SelectBaseImage(repaired, references, toneMaps);
        RemoveReferences(repaired, references, toneMaps);
        return repaired;
    }

    /// <summary>Selects another primary image in a file that has one.</summary>
    internal static void SetPrimaryId(byte[] bytes, uint id)
    {
        var box = HeifItems.FindBox(bytes, "pitm"u8);
        bytes.AsSpan().Overlaps(box, out var at);
        EncodeId(id, box[0]).CopyTo(bytes, at + 4);
    }

    // The first input of a tone-mapped item is the ordinary photo.
    private static void SelectBaseImage(byte[] bytes, List<HeifReference> references, HashSet<uint> toneMaps)
    {
        if (HeifItems.ReadPrimaryId(bytes) is not { } primary || !toneMaps.Contains(primary)) return;
        if (references.Find(one => one.Kind == "dimg" && one.From == primary) is { To: [var photo, ..] })
            SetPrimaryId(bytes, photo);
    }

    // Rewrites the iref box, and fills the space that it no longer needs with a free box.
    private static void RemoveReferences(byte[] bytes, List<HeifReference> references, HashSet<uint> toneMaps)
    {
        var box = HeifItems.FindBox(bytes, "iref"u8);
        if (box.Length < 4 || !bytes.AsSpan().Overlaps(box, out var at)) return;
        if (!bytes.AsSpan(at - 4).StartsWith("iref"u8)) return;
        var version = box[0];
        var kept = references.Where(one => !toneMaps.Contains(one.From))
            .Select(one => one with { To = [.. one.To.Where(id => !toneMaps.Contains(id))] })
            .Where(one => one.To.Length > 0);
        byte[] body = [.. box[..4], .. kept.SelectMany(one => EncodeBox(one.Kind, [
            .. EncodeId(one.From, version), .. EncodeId((uint)one.To.Length, version: 0),
            .. one.To.SelectMany(id => EncodeId(id, version))]))];
        var spare = box.Length - body.Length - BoxHeader;
        if (spare < 0) return;
        byte[] boxes = [.. EncodeBox("iref", body), .. EncodeBox("free", new byte[spare])];
        boxes.CopyTo(bytes, at - BoxHeader);
    }

    private static byte[] EncodeBox(string kind, byte[] body)
    {
        byte[] box = [0, 0, 0, 0, .. kind.Select(letter => (byte)letter), .. body];
        BinaryPrimitives.WriteInt32BigEndian(box, box.Length);
        return box;
    }

    private static byte[] EncodeId(uint id, int version)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, id);
        return version == 0 ? bytes[2..] : bytes;
    }
}
