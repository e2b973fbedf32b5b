using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Millrace.Kernel.Decode;
using Millrace.Kernel.FastPath;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Encodes an 8-bit image as PNG without metadata or interlacing. libvips needs about a millisecond to start each
/// encoding, and runs its color quantizer even if all colors fit in a palette.
/// </summary>
internal static class PlainPng
{
    private static readonly RowFilter[] Unfiltered = [new(0, Filter<PngRows.Zero>)];

    private static readonly RowFilter[] FlatFilters = [new(1, Filter<PngRows.Left>), new(2, Filter<PngRows.Up>)];

    private static readonly RowFilter[] PhotoFilters = [new(4, Filter<PngRows.Paeth>), new(3, Filter<PngRows.Average>)];

    private static readonly RowFilter[] AllFilters = [.. Unfiltered, .. FlatFilters, .. PhotoFilters];

    /// <summary>
    /// Encodes a photograph. Its filtered rows have almost no repetitions except runs, so searching only for runs gives
    /// about the same size in a fraction of the time.
    /// </summary>
    public static byte[] EncodePhoto(Image image) =>
        Encode(image, PhotoFilters, new() { CompressionStrategy = ZLibCompressionStrategy.RunLengthEncoding });

    /// <summary>
    /// Encodes an image that consists almost entirely of runs. The strategy selects zlib-ng, which skips them five
    /// times as fast as libdeflate.
    /// </summary>
    public static byte[] EncodeFlat(Image image) => Encode(
        image, FlatFilters, new() { CompressionLevel = 4, CompressionStrategy = ZLibCompressionStrategy.Filtered });

    /// <param name="level">The compression level, from 1 to 9.</param>
    public static byte[] Encode(Image image, bool isFiltered, int level) =>
        Encode(image, isFiltered ? AllFilters : Unfiltered, new() { CompressionLevel = level });

    /// <param name="colors">Every color of the RGB or RGBA image, from <see cref="PngPalette.FindColors"/>.</param>
    /// <param name="level">The compression level, from 1 to 9.</param>
    public static byte[] EncodeIndexed(Image image, uint[] colors, int level)
    {
        var (width, height, bands) = (image.Width, image.Height, image.Bands);
        using var png = new PngWriter(
            width, height, 1, 8, new() { Palette = colors }, new() { CompressionLevel = level });
        var (indices, recent) = (new byte[width], new byte[PngPalette.CacheSlots]);
        ImageRows.Read(image, row =>
        {
            for (var x = 0; x < width; x++)
            {
                var color = PngPalette.ReadColor(row, x * bands, bands);
                ref var index = ref recent[PngPalette.GetSlot(color)];
                if (color != colors[index]) index = (byte)colors.AsSpan().IndexOf(color);
                indices[x] = index;
            }
            png.Add(indices);
        });
        return png.Finish();
    }

    // Each row gets the first of the filters that leave the smallest differences.
    private static byte[] Encode(Image image, RowFilter[] filters, ZLibCompressionOptions compression)
    {
        var (width, height, step) = (image.Width, image.Height, image.Bands);
        using var png = new PngWriter(width, height, step, 8, EmbeddedMetadata.None, compression);
        // A black pixel precedes each row, and a vector can be read at its last byte.
        var length = step + png.RowBytes + Vector128<byte>.Count - 1;
        var (row, above, best, tried) = (new byte[length], new byte[length], new byte[length], new byte[length]);
        ImageRows.Read(image, pixels =>
        {
            (row, above) = (above, row);
            pixels.CopyTo(row.AsSpan(step));
            var (type, costMin) = ((byte)0, int.MaxValue);
            foreach (var filter in filters)
            {
                var cost = filter.Apply(row, above, step, tried);
                if (cost < costMin) (type, costMin, best, tried) = (filter.Type, cost, tried, best);
            }
            png.Add(best, type);
        });
        return png.Finish();
    }

    // Returns the sum of the absolute differences, which estimates the compressed size.
    private static int Filter<T>(byte[] row, byte[] above, int step, byte[] target) where T : PngRows.IPredictor
    {
        var sums = Vector128<uint>.Zero;
        for (var at = 0; at + step + Vector128<byte>.Count <= row.Length; at += Vector128<byte>.Count)
        {
            var guess = Predict<T>(
                Vector128.Create(row, at), Vector128.Create(above, at + step), Vector128.Create(above, at));
            var differences = Vector128.Create(row, at + step) - guess;
            differences.CopyTo(target, at);
            var (lower, upper) = Vector128.Widen(Vector128.Abs(differences.AsSByte()).AsByte());
            sums += Vector128.WidenLower(lower + upper) + Vector128.WidenUpper(lower + upper);
        }
        return (int)Vector128.Sum(sums);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> Predict<T>(Vector128<byte> left, Vector128<byte> top, Vector128<byte> corner)
        where T : PngRows.IPredictor
    {
        if (typeof(T) == typeof(PngRows.Left)) return left;
        if (typeof(T) == typeof(PngRows.Up)) return top;
        var (a, b, c) = (Vector128.Widen(left), Vector128.Widen(top), Vector128.Widen(corner));
        return Vector128.Narrow(
            T.Predict(a.Lower.AsInt16(), b.Lower.AsInt16(), c.Lower.AsInt16()),
            T.Predict(a.Upper.AsInt16(), b.Upper.AsInt16(), c.Upper.AsInt16())).AsByte();
    }

    /// <param name="Type">The number of the filter in the file.</param>
    private sealed record RowFilter(byte Type, Func<byte[], byte[], int, byte[], int> Apply);
}
