using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Buffers;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// Downscales 8-bit RGB or RGBA pixels row by row with the Lanczos 3 filter, or blurs them. Colors are weighted by
/// their alpha, so that the color of transparent pixels does not bleed into their neighbors.
/// </summary>
public sealed class PixelScaler : IDisposable
{
    private const int RgbaBytes = 4;

    // The filters work on a band of output rows at once. A run holds one column of the band.
    private const int BandRows = FloatRun.Length / RgbaBytes;

    // The vertical filter converts this many columns at a time, which fit the first-level cache as floats.
    private const int TileWidth = FloatRun.Length;

    // Rounding errors would make equal rows or columns of the source differ in the result, which compresses badly. The
    // vertical filter's sums are therefore rounded to 1/64, or to 1/4 if they are multiplied by alpha. Adding and
    // subtracting one of these numbers does that.
    private const float OpaqueRounder = 3 << 16;
    private const float AlphaRounder = 3 << 20;

    // This lies between two multiples of 1/64, so no rounding error can move such a sum to another level.
    private const float Half = 0.5f + (1f / 128);

    private readonly FilterTaps _across;
    private readonly FilterTaps _down;
    private readonly int _pixelBytes;
    private readonly int _stride;
    private readonly int _ringRows;
    private readonly PooledBuffer<byte> _ring;
    private readonly PooledBuffer<byte> _pixels;
    private readonly RunBuffer _tile;
    private readonly RunBuffer _band;
    private int _rowsIn;
    private int _rowsOut;

    private PixelScaler(int width, FilterTaps across, FilterTaps down, int pixelBytes)
    {
        var padded = (width + TileWidth - 1) / TileWidth * TileWidth;
        (_across, _down, _pixelBytes, _stride) = (across, down, pixelBytes, padded * pixelBytes);
        _ringRows = Enumerable.Range(0, down.Length).Max(y => down.End(y) - down.First(y / BandRows * BandRows));
        _ring = new(_ringRows * _stride);
        (_tile, _band) = (new RunBuffer(_ringRows * pixelBytes), new RunBuffer(padded));
        _pixels = new(across.Length * down.Length * pixelBytes);
    }

    /// <summary>The result in row-major order. It is complete after the last row has been added.</summary>
    public ReadOnlyMemory<byte> Pixels => _pixels.Memory;

    /// <summary>Returns null if the image would be enlarged, or if the buffers would need too much memory.</summary>
    /// <param name="pixelBytes">3 or 4.</param>
    public static PixelScaler? Create((int Width, int Height) from, (int Width, int Height) to, int pixelBytes)
    {
        var (across, down) = ((double)from.Width / to.Width, (double)from.Height / to.Height);
        if (across < 1 || down < 1 || Math.Max(from.Width, from.Height) > SampleResizer.SourceSideMax) return null;
        if (!FitsInMemory(from.Width, ((6 + BandRows) * down) + 2)) return null;
        return new(
            from.Width, new(..from.Width, side: 1, origin: 0, across, to.Width),
            new(..from.Height, side: 1, origin: 0, down, to.Height), pixelBytes);
    }

    /// <summary>Creates a blur for RGBA pixels. Returns null if the buffers would need too much memory.</summary>
    /// <param name="curve">An odd number of weights, for both directions.</param>
    public static PixelScaler? CreateBlur(int width, int height, float[] curve) =>
        FitsInMemory(Math.Max(width, height), curve.Length + BandRows)
            ? new(width, new(width, curve), new(height, curve), RgbaBytes)
            : null;

    /// <summary>Adds the next row, and computes every band whose input is complete.</summary>
    public void AddRow(ReadOnlySpan<byte> pixels)
    {
        pixels.CopyTo(_ring.Span[(_rowsIn++ % _ringRows * _stride)..]);
        while (Math.Min(BandRows, _down.Length - _rowsOut) is > 0 and var rows
            && _down.End(_rowsOut + rows - 1) <= _rowsIn)
        {
            for (var left = 0; left * _pixelBytes < _stride; left += TileWidth) FilterTile(left, rows);
            FilterBand(rows);
            _rowsOut += rows;
        }
    }

    public void Dispose()
    {
        _ring.Dispose();
        _pixels.Dispose();
        _tile.Dispose();
        _band.Dispose();
    }

    // The band and the tile have four bytes for each sample.
    private static bool FitsInMemory(int width, double rows) =>
        (width + (sizeof(float) * TileWidth)) * (rows + (sizeof(float) * BandRows)) * RgbaBytes
        <= PlaneScaler.BufferBytesMax;

    // With alpha, the values are each color times its alpha, and 255 times the alpha.
    private void LoadTile(int left, int first, int end)
    {
        var (hasAlpha, tileBytes, ringBytes) = (_pixelBytes == RgbaBytes, TileWidth * _pixelBytes, _ringRows * _stride);
        var tile = MemoryMarshal.Cast<FloatRun, Vector256<float>>(_tile.Runs);
        var (from, to) = ((first % _ringRows * _stride) + (left * _pixelBytes), 0);
        for (var y = first; y < end; y++, from += _stride)
        {
            if (from >= ringBytes) from -= ringBytes;
            foreach (var eight in MemoryMarshal.Cast<byte, ulong>(_ring.Span.Slice(from, tileBytes)))
            {
                var values = Packing.ToFloats(eight);
                tile[to++] = hasAlpha ? Premultiply(values) : values;
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Premultiply(Vector256<float> two) =>
        Vector256.MaxNative(two, Vector256.Create(0, 0, 0, 255f, 0, 0, 0, 255f))
        * Vector256.Shuffle(two, Vector256.Create(3, 3, 3, 3, 7, 7, 7, 7));

    private void FilterTile(int left, int rows)
    {
        var (first, step) = (_down.First(_rowsOut), _pixelBytes);
        LoadTile(left, first, _down.End(_rowsOut + rows - 1));
        var tile = _tile.Runs;
        var band = MemoryMarshal.Cast<FloatRun, Vector128<float>>(_band.Runs.Slice(left, TileWidth));
        Span<FloatRun> row = stackalloc FloatRun[RgbaBytes];
        ReadOnlySpan<float> values = MemoryMarshal.Cast<FloatRun, float>(row);
        var rounder = Vector128.Create(step == RgbaBytes ? AlphaRounder : OpaqueRounder);
        for (var y = 0; y < rows; y++)
        {
            var weights = _down.Weights(_rowsOut + y);
            var start = (_down.First(_rowsOut + y) - first) * step;
            for (var run = 0; run < step; run++) FloatRun.Sum(tile, start + run, step, weights, ref row[run]);
            // Without alpha, the fourth value of a pixel is ignored.
            for (var x = 0; x < TileWidth; x++)
                band[(x * BandRows) + y] = Vector128.Create(values.Slice(x * step, RgbaBytes)) + rounder - rounder;
        }
    }

    private void FilterBand(int rows)
    {
        var (rowBytes, step) = (_across.Length * _pixelBytes, _pixelBytes);
        var band = _band.Runs;
        var target = _pixels.Span[(_rowsOut * rowBytes)..];
        FloatRun sums = default;
        var column = MemoryMarshal.Cast<Vector256<float>, Vector128<float>>((Span<Vector256<float>>)sums);
        for (var x = 0; x < _across.Length; x++)
        {
            var weights = _across.Weights(x);
            FloatRun.Sum(band.Slice(_across.First(x), weights.Length), weights, ref sums);
            var at = x * step;
            foreach (var sum in column[..rows])
            {
                Write(sum, target.Slice(at, step));
                at += rowBytes;
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Write(Vector128<float> sum, Span<byte> pixel)
    {
        if (pixel.Length == RgbaBytes)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(pixel, Unpremultiply(sum));
            return;
        }
        var color = Round(sum);
        (pixel[2], pixel[1], pixel[0]) = ((byte)(color >> 16), (byte)(color >> 8), (byte)color);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint Unpremultiply(Vector128<float> sum)
    {
        var alpha = sum[3] / 255;
        return alpha < 0.5f ? 0 : Round(sum / Vector128.Create(alpha).WithElement(3, 255));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint Round(Vector128<float> values)
    {
        var words = Packing.ToWords(Vector128.ConvertToInt32Native(values + Vector128.Create(Half)).ToVector256());
        return Packing.ToBytes(words, words).AsUInt32().ToScalar();
    }
}
