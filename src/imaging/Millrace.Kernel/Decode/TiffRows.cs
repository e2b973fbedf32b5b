using System.Runtime.Intrinsics;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Jpeg.Buffers;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes the most common kinds of TIFF, in a fraction of the time that libvips needs.</summary>
/// <param name="samples">The number of 8-bit samples per pixel: 1 or 3.</param>
internal sealed class TiffRows(byte[] bytes, int width, int height, int samples)
{
    // libvips reads larger compressed strips in parts.
    private const int StripBytesMax = 8 << 20;

    private readonly int _rowBytes = width * samples;

    /// <summary>Decodes all rows. Returns false if the file has another layout or is corrupt.</summary>
    public bool Read(Action<ReadOnlySpan<byte>> consumer)
    {
        if (TiffStrips.Read(bytes, height, samples) is not { } strips) return false;
        var stripBytes = strips.Compression == TiffStrips.Uncompressed ? 0 : (long)strips.Rows * _rowBytes;
        if (stripBytes > StripBytesMax) return false;
        using var buffer = new PooledBuffer<byte>(TiffLzw.OutputAt + (int)stripBytes + TiffLzw.Slack);
        var sums = new byte[_rowBytes + Vector128<byte>.Count];
        foreach (var (index, range) in strips.Ranges.Index())
        {
            var length = (long)Math.Min(strips.Rows, height - (index * strips.Rows)) * _rowBytes;
            var rows = Decompress(strips, bytes.AsSpan(range), buffer.Span, length);
            if (rows.Length < length) return false;
            for (var at = 0; at < length; at += _rowBytes)
                consumer((strips.HasPredictor ? Accumulate(rows[at..], sums) : rows[at..])[.._rowBytes]);
        }
        return true;
    }

    // Returns an empty span after a failure. Decompressed rows are followed by enough bytes to read a vector.
    private static ReadOnlySpan<byte> Decompress(
        TiffStrips strips, ReadOnlySpan<byte> data, Span<byte> buffer, long length)
    {
        if (strips.Compression == TiffStrips.Uncompressed) return data;
        var output = buffer[TiffLzw.OutputAt..];
        var isComplete = strips.Compression == TiffStrips.Lzw
            ? TiffLzw.TryDecompress(data, buffer, (int)length)
            : strips.IsDeflate && DeflateLibrary.Accepts(length)
                && DeflateLibrary.TryDecompress(data, output[..(int)length]);
        return isComplete ? output : [];
    }

    // Adds to each sample those of the same channel to its left. A shuffle gives 0 for an index below 0.
    private ReadOnlySpan<byte> Accumulate(ReadOnlySpan<byte> differences, Span<byte> row)
    {
        var step = Vector128.Create((byte)samples);
        var one = Vector128<byte>.Indices - step;
        var (two, four, eight) = (one - step, one - (step * 3), one - (step * 7));
        var last = samples == 1
            ? Vector128.Create((byte)15)
            : Vector128.Create((byte)13, 14, 15, 13, 14, 15, 13, 14, 15, 13, 14, 15, 13, 14, 15, 13);
        var previous = Vector128<byte>.Zero;
        for (var at = 0; at < _rowBytes; at += Vector128<byte>.Count)
        {
            var sums = Vector128.Create(differences[at..]);
            sums += Vector128.Shuffle(sums, one);
            sums += Vector128.Shuffle(sums, two);
            sums += Vector128.Shuffle(sums, four);
            sums += Vector128.Shuffle(sums, eight);
            previous = sums + Vector128.Shuffle(previous, last);
            previous.CopyTo(row[at..]);
        }
        return row;
    }
}
