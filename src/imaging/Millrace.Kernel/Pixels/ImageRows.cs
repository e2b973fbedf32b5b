using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>Passes pixels between libvips and managed code.</summary>
internal static class ImageRows
{
    // Smaller than the threshold of the large object heap.
    private const int BatchBytes = 80_000;

    /// <summary>Evaluates an 8-bit image on the calling thread, from top to bottom.</summary>
    public static void Read(Image image, Action<ReadOnlySpan<byte>> consumer) => ReadWhile(image, row =>
    {
        consumer(row);
        return true;
    });

    /// <summary>Like <see cref="Read"/>, but returns false as soon as the consumer does.</summary>
    public static bool ReadWhile(Image image, Func<ReadOnlySpan<byte>, bool> consumer)
    {
        using var region = Region.New(image);
        var (width, height, rowBytes) = (image.Width, image.Height, image.Width * image.Bands);
        var batch = Math.Max(1, BatchBytes / rowBytes);
        for (var top = 0; top < height; top += batch)
        {
            var rows = region.Fetch(0, top, width, Math.Min(batch, height - top));
            for (var at = 0; at < rows.Length; at += rowBytes)
            {
                if (!consumer(rows.AsSpan(at, rowBytes))) return false;
            }
        }
        return true;
    }

    /// <summary>Returns 8-bit pixels with the metadata of an image that is at least as large.</summary>
    public static Image Replace(Image image, byte[] pixels, int width, int height)
    {
        using var content = Image.NewFromMemoryCopy(pixels, width, height, image.Bands, image.Format);
        // The pixels of the image are covered, and therefore not read again.
        using var header = image.ExtractArea(0, 0, width, height);
        return header.Insert(content, 0, 0);
    }
}
