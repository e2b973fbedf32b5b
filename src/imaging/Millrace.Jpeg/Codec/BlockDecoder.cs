using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Converts blocks to samples at full size. Each vector element belongs to another block of a group, so the inverse DCT
/// needs no shuffles.
/// </summary>
internal sealed class BlockDecoder : IDisposable
{
    private const int Side = Component.BlockSide;

    // The zigzag index and the factor of each coefficient, by column and then by row.
    private readonly Eight<Eight<(int Number, float Factor)>> _coefficients;

    // A matrix for each row of the blocks, and one for the current column.
    private readonly RunBuffer _buffer = new(2 * (Side + 1));

    /// <param name="steps">The quantization table in zigzag order.</param>
    public BlockDecoder(ushort[] steps)
    {
        for (var number = 0; number < Component.BlockSize; number++)
        {
            int index = Zigzag.NaturalOrder[number];
            _coefficients[index % Side][index / Side] = (number, (float)(steps[number] / Dct.GetScale(index)));
        }
    }

    /// <summary>Decodes a group of blocks, and then clears it.</summary>
    /// <param name="target">Receives the samples minus 128, in rows of <paramref name="stride"/> vectors.</param>
    public void Decode(ref BlockGroup blocks, Span<Vector256<float>> target, int stride)
    {
        var source = MemoryMarshal.Cast<short, Vector128<short>>((Span<short>)blocks);
        var rows = _buffer.Squares[..(Side + 1)];
        ref var column = ref rows[Side];
        for (var x = 0; x < Side; x++)
        {
            ref readonly var coefficients = ref _coefficients[x];
            column[0] = Dequantize(source, coefficients[0]);
            column[1] = Dequantize(source, coefficients[1]);
            column[2] = Dequantize(source, coefficients[2]);
            column[3] = Dequantize(source, coefficients[3]);
            column[4] = Dequantize(source, coefficients[4]);
            column[5] = Dequantize(source, coefficients[5]);
            column[6] = Dequantize(source, coefficients[6]);
            column[7] = Dequantize(source, coefficients[7]);
            Dct.Inverse(column, ref column);
            rows[0][x] = column[0];
            rows[1][x] = column[1];
            rows[2][x] = column[2];
            rows[3][x] = column[3];
            rows[4][x] = column[4];
            rows[5][x] = column[5];
            rows[6][x] = column[6];
            rows[7][x] = column[7];
        }
        for (var y = 0; y < Side; y++)
        {
            Dct.Inverse(
                rows[y], ref MemoryMarshal.Cast<Vector256<float>, FloatSquare>(target.Slice(y * stride, Side))[0]);
        }
        blocks = default;
    }

    public void Dispose() => _buffer.Dispose();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Dequantize(
        ReadOnlySpan<Vector128<short>> source, in (int Number, float Factor) coefficient) =>
        Packing.ToFloats(source[coefficient.Number]) * coefficient.Factor;

    [InlineArray(Side)]
    private struct Eight<T>
    {
        private T _first;
    }
}
