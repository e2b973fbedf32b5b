using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>The AC symbols that one table lookup passes over.</summary>
/// <param name="Bits">The total length of the codes and additional bits, at most 23.</param>
/// <param name="Distance">The number of coefficients, plus <see cref="EndOfBlock"/> if an EOB follows them.</param>
internal readonly record struct SkipStep(byte Bits, byte Distance)
{
    public const int EndOfBlock = DecodeStep.EndOfBlock / BlockGroup.Mcus;
}

/// <summary>
/// An AC Huffman table, expanded to skip several symbols per lookup. Values are not needed, so the additional bits of
/// the last symbol may lie beyond the index.
/// </summary>
internal sealed class SkipLookup
{
    private const int Bits = 12;

    private readonly Table _steps;

    public SkipLookup(CoefficientLookup codes)
    {
        var singles = new SkipStep[1 << Bits];
        var lengths = new byte[1 << Bits];
        for (var i = 0; i < singles.Length; i++)
        {
            var step = codes.DecodeSymbol((uint)i << (32 - Bits), isDc: false);
            var isValid = step != DecodeStep.None;
            var distance = step.ToLast < DecodeStep.EndOfBlock ? step.ToLast / BlockGroup.Mcus : SkipStep.EndOfBlock;
            singles[i] = new(step.Bits, (byte)distance);
            lengths[i] = isValid ? (byte)(step.Bits - SequentialWriter.GetCategory(step.First)) : byte.MaxValue;
        }
        for (var i = 0; i < singles.Length; i++)
        {
            var (bits, distance) = (0, 0);
            for (var at = i; distance < SkipStep.EndOfBlock && bits + lengths[at] <= Bits;)
            {
                if (distance + (singles[at].Distance % SkipStep.EndOfBlock) >= Component.BlockSize) break;
                (bits, distance) = (bits + singles[at].Bits, distance + singles[at].Distance);
                at = (i << bits) & ((1 << Bits) - 1);
            }
            // The largest distance fits no block, which sends the decoder to its slow path.
            _steps[i] = new((byte)bits, bits == 0 ? byte.MaxValue : (byte)distance);
        }
    }

    /// <summary>Looks up the next symbols without consuming any bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly SkipStep Peek(UnstuffedBitReader bits) => ref _steps[bits.Peek(Bits)];

    [InlineArray(1 << Bits)]
    private struct Table
    {
        private SkipStep _first;
    }
}
