using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Decode;

/// <summary>Checks the tiles of an AVIF, because libvips leaves an undecodable one blank and reports nothing.</summary>
internal static class AvifGrid
{
    /// <summary>Returns whether the file is an AVIF whose tiles are read, instead of its thumbnail.</summary>
    public static bool IsUsed(SourceFile file, Transform transform) =>
        file.Header.Format == ImageFormat.Avif && AvifTiles.Exist(file.Bytes)
        && !(transform.Thumbnail && HeifItems.HasThumbnail(file.Bytes));

    /// <summary>Decodes each tile on its own.</summary>
    /// <exception cref="NetVips.VipsException">A tile is damaged.</exception>
    public static void Verify(byte[] bytes)
    {
        foreach (var file in AvifTiles.SelectEach(bytes))
        {
            using var tile = Vips.Load(file);
            _ = tile.Avg();
        }
    }
}
