using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Decode;

/// <summary>Checks the tiles of an AVIF, because libvips leaves an undecodable one blank and reports nothing.</summary>
internal static class AvifGrid
{
    // A tile can be larger than its image.
    private const int OverhangPixelsMax = 4096 * 4096;

    /// <summary>Returns whether the file is an AVIF whose primary image is read, instead of its thumbnail.</summary>
    public static bool IsPrimaryUsed(SourceFile file, Transform transform) =>
        file.Header.Format == ImageFormat.Avif && !(transform.Thumbnail && HeifItems.HasThumbnail(file.Bytes));

    /// <summary>Decodes each tile on its own. An image without a grid is not decoded.</summary>
    /// <exception cref="NetVips.VipsException">A tile is damaged.</exception>
    public static void Verify(byte[] bytes, ImageHeader header)
    {
        if (OptionalCodecs.IsWorking(OptionalCodec.FastAvifInput) && AvifTiles.ReadData(bytes) is { } tiles)
            DecodeWithDav1d(tiles, header.PixelsPerFrame + OverhangPixelsMax);
        else
            DecodeWithVips(bytes);
    }

    private static void DecodeWithDav1d(List<ReadOnlyMemory<byte>> tiles, long pixelsMax)
    {
        if (!tiles.TrueForAll(tile => Dav1dDecoder.Decode([tile], pixelsMax, _ => true)))
            throw ImageDecodeException.Damaged("AVIF");
    }

    private static void DecodeWithVips(byte[] bytes)
    {
        foreach (var file in AvifTiles.SelectEach(bytes))
        {
            using var tile = Vips.Load(file);
            _ = tile.Avg();
        }
    }
}
