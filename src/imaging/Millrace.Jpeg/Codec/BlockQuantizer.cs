using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>Computes the forward DCT of a block and quantizes the result.</summary>
internal sealed class BlockQuantizer : IDisposable
{
    private const int Side = Component.BlockSide;

    // Adding 1.5 × 2^23 to a float rounds it to an integer, because no mantissa bits remain for the fraction. The
    // result is the same on every processor.
    private const float RoundingConstant = 12_582_912;

    // An AC coefficient below this many steps becomes 0. Rounding it up to 1 would cost more than it improves.
    private const float DeadZone = 0.62f;

    // Three matrices: the factors, and the block after each pass.
    private readonly RunBuffer _buffer = new(6);

    /// <param name="steps">The quantization table in row-major order.</param>
    public BlockQuantizer(byte[] steps)
    {
        var factors = MemoryMarshal.Cast<FloatRun, float>(_buffer.Runs);
        for (var i = 0; i < steps.Length; i++)
            factors[Transposed(i)] = (float)(1 / (steps[i] * Dct.GetScale(i)));
    }

    /// <summary>Maps a zigzag index to the index at which <see cref="Quantize"/> stores that coefficient.</summary>
    public static byte[] CoefficientIndices { get; } =
        [.. Zigzag.NaturalOrder.Select(place => (byte)Transposed(place))];

    // Maps a column and a bit mask of its eight coefficients to the equivalent mask in zigzag order.
    private static ulong[] ZigzagMasks { get; } = BuildZigzagMasks();

    /// <summary>
    /// Computes the quantized coefficients of a block. With 8-bit samples, they always fit a baseline JPEG.
    /// </summary>
    /// <param name="pixels">The samples, starting at the top-left corner of the block.</param>
    /// <param name="stride">The distance between rows in bytes.</param>
    /// <param name="coefficients">Receives the 64 coefficients in column-major order.</param>
    /// <returns>A bit mask of the nonzero AC coefficients, in zigzag order.</returns>
    public ulong Quantize(ReadOnlySpan<byte> pixels, int stride, Span<short> coefficients)
    {
        var squares = _buffer.Squares[..3];
        ref readonly var factors = ref squares[0];
        ref var rows = ref squares[1];
        ref var columns = ref squares[2];
        for (int y = 0, at = 0; y < Side; y++, at += stride) rows[y] = Packing.ToFloats(pixels.Slice(at, Side));
        Dct.Forward(ref rows);
        // Only the sum of the samples depends on their level shift.
        rows[0] -= Vector256.Create(Side * 128f);
        rows.Transpose(ref columns);
        Dct.Forward(ref columns);
        var target = MemoryMarshal.Cast<short, Vector128<short>>(coefficients)[..Side];
        var (masks, nonZero, magic) = (ZigzagMasks, 0UL, Vector256.Create(RoundingConstant));
        // The DC coefficient has no dead zone.
        var zone = Vector256.Create(DeadZone).WithElement(0, 0);
        for (var x = 0; x < Side; x++, zone = Vector256.Create(DeadZone))
        {
            var scaled = columns[x] * factors[x];
            var isKept = Vector256.GreaterThanOrEqual(Vector256.Abs(scaled), zone);
            target[x] = Packing.ToWords(((scaled + magic).AsInt32() - magic.AsInt32()) & isKept.AsInt32());
            nonZero |= masks[(x << Side) + (int)isKept.ExtractMostSignificantBits()];
        }
        return nonZero & ~1UL;
    }

    public void Dispose() => _buffer.Dispose();

    private static int Transposed(int place) => (place % Side * Side) + (place / Side);

    private static ulong[] BuildZigzagMasks()
    {
        var masks = new ulong[Side << Side];
        for (var number = 0; number < CoefficientIndices.Length; number++)
        {
            var (column, row) = Math.DivRem((int)CoefficientIndices[number], Side);
            for (var mask = 0; mask < 1 << Side; mask++)
                masks[(column << Side) + mask] |= (ulong)((mask >> row) & 1) << number;
        }
        return masks;
    }
}
