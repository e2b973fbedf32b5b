using System.Buffers.Binary;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Privacy;

/// <summary>
/// Overwrites metadata in an image file, in linear time and without moving any data. Exif, IPTC and XMP are found by
/// their signatures, because previews, gain maps and videos that are embedded in the file have their own.
/// </summary>
public static class MetadataEraser
{
    /// <summary>
    /// Erases in place what a conversion with this policy removes, except the artist and the copyright. Malformed data
    /// never throws.
    /// </summary>
    public static void Erase(Span<byte> file, MetadataPolicy policy)
    {
        var parts = MetadataParts.Previews;
        if (policy != MetadataPolicy.Keep) parts |= MetadataParts.Location | MetadataParts.Details;
        Erase(file, parts);
    }

    internal static void Erase(Span<byte> file, MetadataParts parts)
    {
        JpegEraser.Erase(file, parts);
        BoxEraser.Erase(file, parts);
        GifEraser.Erase(file, parts);
        if (parts.HasFlag(MetadataParts.Details)) EraseUnknownWebpChunks(file);
        ExifEraser.Erase(file, parts);
        PhotoshopEraser.Erase(file, parts);
        XmpEraser.Erase(file, name => XmpProperties.BelongsTo(name, parts));

        // This comes last, because it also updates the checksums of the chunks that have changed.
        PngEraser.Erase(file, parts);
    }

    private static void EraseUnknownWebpChunks(Span<byte> file)
    {
        const int firstChunk = 12, headerBytes = 8;
        if (!file.StartsWith("RIFF"u8) || !file.Within(8, 4).SequenceEqual("WEBP"u8)) return;
        for (long at = firstChunk; file.Within(at, headerBytes) is { IsEmpty: false } header;)
        {
            long length = BinaryPrimitives.ReadUInt32LittleEndian(header[4..]);
            var isKnown = "VP8X,VP8 ,VP8L,ALPH,ANIM,ANMF,ICCP,EXIF,XMP "u8.IndexOf(header[..4]) >= 0;
            if (!isKnown)
            {
                "JUNK"u8.CopyTo(header);
                file.Within(at + headerBytes, length).Clear();
            }
            at += headerBytes + length + (length & 1);
        }
    }
}
