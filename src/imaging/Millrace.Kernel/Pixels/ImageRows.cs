using Millrace.Jpeg.Buffers;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>Passes pixels between libvips and managed code.</summary>
internal static class ImageRows
{
    // A batch fits the processor's cache.
    private const int BatchBytes = 80_000;

    // Up to this size, waking the threads of libvips is a noticeable part of an evaluation.
    private const int SmallPixelsMax = 512 * 512;

    /// <summary>Evaluates an 8-bit image on the calling thread, from top to bottom.</summary>
    public static void Read(Image image, Action<ReadOnlySpan<byte>> consumer) => ReadWhile(image, row =>
    {
        consumer(row);
        return true;
    });

    /// <summary>Like <see cref="Read"/>, but returns false as soon as the consumer does.</summary>
    public static bool ReadWhile(Image image, Func<ReadOnlySpan<byte>, bool> consumer)
    {
        var rowBytes = image.Width * image.Bands;
        return ReadBatches(image, (_, rows) =>
        {
            for (var at = 0; at < rows.Length; at += rowBytes)
            {
                if (!consumer(rows.Slice(at, rowBytes))) return false;
            }
            return true;
        });
    }

    /// <summary>Like <see cref="ReadWhile"/>, but passes on the index of an even row and the rows from there.</summary>
    public static unsafe bool ReadBatches(Image image, Func<int, ReadOnlySpan<byte>, bool> consumer)
    {
        using var region = Region.New(image);
        var (width, height) = (image.Width, image.Height);
        var batch = Math.Max(2, (BatchBytes / (width * image.Bands)) & ~1);
        for (var top = 0; top < height; top += batch)
        {
            var rows = Vips.Fetch(region, top, width, Math.Min(batch, height - top), out var length);
            try
            {
                if (!consumer(top, new((void*)rows, length))) return false;
            }
            finally
            {
                NetVips.NetVips.Free(rows);
            }
        }
        return true;
    }

    /// <summary>Evaluates an 8-bit image on the calling thread. The caller must dispose the pixels.</summary>
    public static PooledBuffer<byte> ReadAll(Image image)
    {
        var rowBytes = image.Width * image.Bands;
        var pixels = new PooledBuffer<byte>(checked(rowBytes * image.Height));
        ReadBatches(image, (top, rows) =>
        {
            rows.CopyTo(pixels.Span[(top * rowBytes)..]);
            return true;
        });
        return pixels;
    }

    /// <summary>Evaluates any image into memory. The result has the same metadata.</summary>
    public static Image CopyToMemory(Image image)
    {
        var (width, height, format) = (image.Width, image.Height, image.Format);
        if (format != Enums.BandFormat.Uchar || (long)width * height > SmallPixelsMax) return image.CopyMemory();
        using var pixels = ReadAll(image);
        var copy = Image.NewFromMemory<byte>(pixels.Memory, width, height, image.Bands, format);
        Vips.CopyHeader(image, copy);
        return copy;
    }

    /// <summary>Returns 8-bit pixels with the metadata of an image that is at least as large.</summary>
    /// <param name="pixels">The result pins them instead of copying them.</param>
    public static Image Replace(Image image, ReadOnlyMemory<byte> pixels, int width, int height)
    {
        using var content = Image.NewFromMemory(pixels, width, height, image.Bands, image.Format);
        // The pixels of the image are covered, and therefore not read again.
        using var header = image.ExtractArea(0, 0, width, height);
        return header.Insert(content, 0, 0);
    }
}
