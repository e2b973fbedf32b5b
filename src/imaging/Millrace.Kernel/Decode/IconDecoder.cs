using System.Buffers.Binary;
using Millrace.Imaging.Formats;
using Sdcb.SimdCodecs.Ico;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes the largest image of an icon or cursor. Among images of that size, the deepest is used.</summary>
internal static class IconDecoder
{
    private const int Rgba = 4;
    private const int FirstDepthAt = 12;
    private const int EntryBytes = 16;

    /// <param name="header">The probed header, which has the dimensions of the largest image.</param>
    public static SourceFile Decode(byte[] bytes, ImageHeader header)
    {
        var info = IcoDecoder.ReadInfo(bytes);
        var largest = Enumerable.Range(0, info.Entries.Count)
            .Where(i => (info.Entries[i].Width, info.Entries[i].Height) == (header.Width, header.Height)).ToList();
        if (largest.Count == 0) throw ImageDecodeException.Damaged("ICO");
        var image = IcoDecoder.Decode(bytes, largest.MaxBy(i => GetDepth(bytes, info, i)));
        return SourceFile.FromPixels(image.Rgba, image.Width, image.Height, Rgba, bits: 8, EmbeddedMetadata.None);
    }

    // Editors store the variants with few colors as 32-bit PNG too, so only the directory has their real depth. In a
    // cursor, that field holds the hotspot instead.
    private static int GetDepth(byte[] bytes, IcoInfo info, int index)
    {
        var entry = info.Entries[index];
        var declared = BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(FirstDepthAt + (index * EntryBytes)));
        return entry.IsPng && info.Kind == IcoKind.Icon && declared > 0 ? declared : entry.BitsPerPixel;
    }
}
