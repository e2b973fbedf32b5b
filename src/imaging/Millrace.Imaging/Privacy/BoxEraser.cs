using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites boxes and items of HEIC, AVIF and JPEG XL files, and of the video in a motion photo.</summary>
internal static class BoxEraser
{
    private const int BoxesMax = 1024;

    // Items can overlap, so their number limits the time.
    private const int ThumbnailsMax = 64;

    public static void Erase(Span<byte> file, MetadataParts parts)
    {
        var isHeif = file.Within(4, 4).SequenceEqual("ftyp"u8);
        if (isHeif || file.StartsWith("\0\0\0\fJXL "u8)) EraseTopLevelBoxes(file, parts);
        if (isHeif && parts.HasFlag(MetadataParts.Previews)) EraseThumbnails(file);
        if (!parts.HasFlag(MetadataParts.Location)) return;
        EraseVideoBoxes(file, [0xA9, .. "xyz"u8]);
        EraseVideoBoxes(file, "loci"u8);
    }

    private static void EraseTopLevelBoxes(Span<byte> file, MetadataParts parts)
    {
        var walk = new BoxReader(file, BoxesMax);
        for (var start = 0L; walk.TryReadNext(out var box); start = walk.Position)
        {
            // JPEG XL compresses its metadata with Brotli, and also the segments of the JPEG that it was made from.
            var isCompressed = box.Is("brob"u8) || box.Is("jbrd"u8);

            // These hold content credentials, and the video and the vendor's data of a motion photo.
            var hasMedia = box.Is("jumb"u8) || box.Is("uuid"u8) || box.Is("mpvd"u8) || box.Is("sefd"u8);
            var isErased = isCompressed || (hasMedia && parts.HasFlag(MetadataParts.Previews));
            if (!isErased) continue;
            file.Locate(box.Body).Clear();
            "free"u8.CopyTo(file.Within(start + 4, 4));
        }
    }

    // A thumbnail becomes a hidden item without data, because decoders reject references to a missing item.
    private static void EraseThumbnails(Span<byte> file)
    {
        var thumbnails = HeifItems.ReadReferences(file).Where(reference => reference.Kind == "thmb")
            .Select(reference => reference.From).ToHashSet();
        if (HeifItems.ReadPrimaryId(file) is { } primary) thumbnails.Remove(primary);
        if (thumbnails.Count == 0) return;
        EraseItemData(file, thumbnails);
        HideItems(file, thumbnails);
        var references = file.Locate(HeifItems.FindBox(file, "iref"u8));
        for (var at = references.Find("thmb"u8); at >= 0; at = references.Find("thmb"u8, at))
            "free"u8.CopyTo(references[at..]);
    }

    private static void EraseItemData(Span<byte> file, HashSet<uint> ids)
    {
        var copy = file.ToArray();
        var locations = HeifLocations.Read(copy);
        foreach (var id in ids.Take(ThumbnailsMax))
        {
            if (locations?.Find(id) is { } data && copy.AsSpan().Overlaps(data.Span, out var start))
                file.Slice(start, data.Length).Clear();
        }
    }

    private static void HideItems(Span<byte> file, HashSet<uint> ids)
    {
        const int flags = 3, id = 4;
        var list = file.Locate(HeifItems.FindBox(file, "iinf"u8));
        for (var at = list.Find("infe"u8); at >= 0; at = list.Find("infe"u8, at + 1))
        {
            // Versions 2 and 3 of an entry have an ID of two and four bytes.
            var entry = list[(at + 4)..];
            var reader = new ByteReader(entry);
            var isSelected = entry is [2, ..]
                ? reader.TryUInt16(id, out var shortId) && ids.Contains(shortId)
                : reader.TryUInt32(id, out var longId) && ids.Contains(longId);
            if (isSelected) entry[flags] |= 1;
        }
    }

    // The video of a motion photo stores its location in a small box.
    private static void EraseVideoBoxes(Span<byte> file, ReadOnlySpan<byte> kind)
    {
        for (var at = file.Find(kind); at >= 0; at = file.Find(kind, at + 1))
        {
            if (file.Within(at - 4, 4) is not [0, 0, 0, > 8 and var size]) continue;
            file.Within(at, size - 4).Clear();
            "free"u8.CopyTo(file[at..]);
        }
    }
}
