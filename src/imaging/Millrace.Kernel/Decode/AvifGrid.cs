using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;

namespace Millrace.Kernel.Decode;

/// <summary>Checks the tiles of an AVIF, because libvips leaves an undecodable one blank and reports nothing.</summary>
internal static class AvifGrid
{
    // A tile can be larger than its image.
    private const int OverhangPixelsMax = 4096 * 4096;

    /// <summary>Returns whether the file is an AVIF whose primary image is read, instead of its thumbnail.</summary>
    public static bool IsPrimaryUsed(SourceFile file, Transform transform) =>
        file.Header.Format == ImageFormat.Avif && !(transform.Thumbnail && HeifItems.HasThumbnail(file.Bytes));

    /// <summary>Decodes the tiles with dav1d, if it is installed. An image without a grid is not decoded.</summary>
    /// <exception cref="ImageDecodeException">A tile is damaged.</exception>
    public static void Verify(byte[] bytes, ImageHeader header)
    {
        if (!OptionalCodecs.IsWorking(OptionalCodec.FastAvifInput)) return;
        foreach (var tile in HeifItems.ReadAv1Tiles(bytes))
        {
            if (!Dav1dDecoder.Decode([tile], header.PixelsPerFrame + OverhangPixelsMax, _ => true))
                throw ImageDecodeException.Damaged("AVIF");
        }
    }
}
