using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>Passes the pixels of a libvips image to managed code.</summary>
internal static class ImageRows
{
    // Smaller than the threshold of the large object heap.
    private const int BatchBytes = 80_000;

    /// <summary>Evaluates an 8-bit image on the calling thread, from top to bottom.</summary>
    public static void Read(Image image, Action<ReadOnlySpan<byte>> consumer)
    {
        using var region = Region.New(image);
        var (width, height, rowBytes) = (image.Width, image.Height, image.Width * image.Bands);
        var batch = Math.Max(1, BatchBytes / rowBytes);
        for (var top = 0; top < height; top += batch)
        {
            var rows = region.Fetch(0, top, width, Math.Min(batch, height - top));
            for (var at = 0; at < rows.Length; at += rowBytes) consumer(rows.AsSpan(at, rowBytes));
        }
    }
}
