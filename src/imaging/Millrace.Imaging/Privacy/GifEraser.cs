using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Gif;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites the comments of a GIF, and the blocks in which ImageMagick stores IPTC data.</summary>
internal static class GifEraser
{
    private const byte CommentLabel = 0xFE;
    private const byte ApplicationLabel = 0xFF;

    public static void Erase(Span<byte> file, MetadataParts parts)
    {
        if (!file.StartsWith("GIF8"u8)) return;
        var reader = new ByteReader(file, littleEndian: true);
        long position = GifHeader.ScreenEnd + GifHeader.PaletteSize(reader, GifHeader.ScreenFlags);
        while (reader.TryByte(position, out var kind) && kind is GifHeader.Image or GifHeader.Extension)
        {
            var end = GifHeader.SkipBlock(reader, position, kind == GifHeader.Image);
            var block = file.Within(position, end - position);
            if ((Classify(block) & parts) != MetadataParts.None) ClearSubBlocks(block[2..]);
            position = end;
        }
    }

    private static MetadataParts Classify(ReadOnlySpan<byte> block)
    {
        if (block is [GifHeader.Extension, CommentLabel, ..]) return MetadataParts.Details;
        if (block is not [GifHeader.Extension, ApplicationLabel, _, .. var name]) return MetadataParts.None;

        // The division into sub-blocks can split any dataset, so the whole block goes.
        var hasIptc = name.StartsWith("MGKIPTC"u8) || name.StartsWith("MGK8BIM"u8);
        return hasIptc ? MetadataParts.Location : MetadataParts.None;
    }

    private static void ClearSubBlocks(Span<byte> blocks)
    {
        for (var at = 0; at < blocks.Length; at += 1 + blocks[at]) blocks.Within(at + 1, blocks[at]).Clear();
    }
}
