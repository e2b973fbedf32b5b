using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// Downscales 8-bit RGBA pixels row by row with the Lanczos 3 filter. Colors are weighted by their alpha, so that the
/// color of transparent pixels does not bleed into their neighbors.
/// </summary>
public sealed class PixelScaler : IDisposable
{
    public const int PixelBytes = 4;

    private const int RunPixels = FloatRun.Length / PixelBytes;

    private readonly FilterTaps _across;
    private readonly FilterTaps _down;
    private readonly int _runs;
    private readonly int _ringRows;
    private readonly RunBuffer _ring;
    private readonly RunBuffer _row;
    private int _rowsIn;
    private int _rowsOut;

    /// <summary>Creates a scaler for sizes that <see cref="Supports"/> accepts.</summary>
    public PixelScaler((int Width, int Height) from, (int Width, int Height) to)
    {
        _across = new(..from.Width, side: 1, origin: 0, (double)from.Width / to.Width, to.Width);
        _down = new(..from.Height, side: 1, origin: 0, (double)from.Height / to.Height, to.Height);
        _runs = (from.Width + RunPixels - 1) / RunPixels;
        _ringRows = Enumerable.Range(0, to.Height).Max(y => _down.Weights(y).Length);
        (_ring, _row) = (new RunBuffer(_ringRows * _runs), new RunBuffer(_runs));
        Pixels = GC.AllocateUninitializedArray<byte>(to.Width * to.Height * PixelBytes);
    }

    /// <summary>The result in row-major order. It is complete after the last row has been added.</summary>
    public byte[] Pixels { get; }

    /// <summary>Returns whether the image is reduced, and the buffered rows need at most 16 MiB.</summary>
    public static bool Supports((int Width, int Height) from, (int Width, int Height) to) =>
        to.Width <= from.Width && to.Height <= from.Height
        && Math.Max(from.Width, from.Height) <= SampleResizer.SourceSideMax
        && from.Width * ((6.0 * from.Height / to.Height) + 2) * Vector128<byte>.Count <= PlaneScaler.BufferBytesMax;

    /// <summary>Adds the next row, and computes every output row whose input is complete.</summary>
    public void AddRow(ReadOnlySpan<byte> pixels)
    {
        var target = MemoryMarshal.Cast<FloatRun, Vector256<float>>(_ring.Runs[(_rowsIn++ % _ringRows * _runs)..]);
        var pairs = MemoryMarshal.Cast<byte, ulong>(pixels);
        for (var x = 0; x < pairs.Length; x++) target[x] = Premultiply(pairs[x]);
        if (pixels.Length % sizeof(ulong) != 0)
            target[pairs.Length] = Premultiply(BinaryPrimitives.ReadUInt32LittleEndian(pixels[^PixelBytes..]));
        for (; _rowsOut < _down.Length && _down.End(_rowsOut) <= _rowsIn; _rowsOut++) FilterRow();
    }

    public void Dispose()
    {
        _ring.Dispose();
        _row.Dispose();
    }

    // Returns each color times its alpha, and 255 times the alpha.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Premultiply(ulong two)
    {
        var values = Packing.ToFloats(Vector128.WidenLower(Vector128.CreateScalar(two).AsByte()).AsInt16());
        var colors = Vector256.MaxNative(values, Vector256.Create(0, 0, 0, 255f, 0, 0, 0, 255f));
        return colors * Vector256.Shuffle(values, Vector256.Create(3, 3, 3, 3, 7, 7, 7, 7));
    }

    private void FilterRow()
    {
        var row = _row.Runs;
        var ring = _ring.Runs;
        var weights = _down.Weights(_rowsOut);
        var first = _down.First(_rowsOut) % _ringRows * _runs;
        for (var x = 0; x < row.Length; x++) FloatRun.Sum(ring, first + x, _runs, weights, ref row[x]);
        var source = MemoryMarshal.Cast<FloatRun, Vector128<float>>(row);
        var target = MemoryMarshal.Cast<byte, uint>(Pixels.AsSpan()).Slice(_rowsOut * _across.Length, _across.Length);
        for (var x = 0; x < target.Length; x++)
        {
            var taps = _across.Weights(x);
            var pixels = source.Slice(_across.First(x), taps.Length);
            var sum = Vector128<float>.Zero;
            for (var i = 0; i < taps.Length; i++) sum += pixels[i] * taps[i];
            target[x] = Unpremultiply(sum);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint Unpremultiply(Vector128<float> sum)
    {
        var alpha = sum[3] / 255;
        if (alpha < 0.5f) return 0;
        var straight = (sum / Vector128.Create(alpha).WithElement(3, 255)) + Vector128.Create(0.5f);
        var words = Packing.ToWords(Vector128.ConvertToInt32Native(straight).ToVector256());
        return Packing.ToBytes(words, words).AsUInt32().ToScalar();
    }
}
