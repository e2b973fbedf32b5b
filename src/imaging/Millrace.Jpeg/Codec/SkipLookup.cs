using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>The AC symbols that one table lookup passes over.</summary>
/// <param name="Bits">The total length of the codes and additional bits, at most 23.</param>
/// <param name="Distance">The number of coefficients, plus <see cref="EndOfBlock"/> if an EOB follows them.</param>
internal readonly record struct SkipStep(byte Bits, byte Distance)
{
    public const int EndOfBlock = DecodeStep.EndOfBlock / BlockGroup.Mcus;
}

/// <summary>The DC coefficient of a block, and the step that passes over it and the first AC symbols.</summary>
internal readonly record struct FirstStep(short Dc, SkipStep Skip);

/// <summary>
/// A pair of Huffman tables, expanded to skip several symbols per lookup. AC values are not needed, so the additional
/// bits of the last symbol may lie beyond the index.
/// </summary>
internal sealed class SkipLookup
{
    private const int Bits = 12;

    private readonly Table<SkipStep> _steps;
    private readonly Table<FirstStep> _firsts;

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
            // The largest distance fits no block, which sends the decoder to its slow path.
            _steps[i] = Extend(i, 0, singles, lengths) is { Bits: > 0 } step ? step : new(0, byte.MaxValue);
            var dc = codes.DecodeSymbol((uint)i << (32 - Bits), isDc: true);
            if ((int)dc.Bits is > 0 and <= Bits) _firsts[i] = new(dc.First, Extend(i, dc.Bits, singles, lengths));
        }
    }

    /// <summary>Looks up the next symbols without consuming any bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly SkipStep Peek(UnstuffedBitReader bits) => ref _steps[bits.Peek(Bits)];

    /// <summary>Looks up the start of a block. The step has no bits if the DC coefficient exceeds the index.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly FirstStep PeekFirst(UnstuffedBitReader bits) => ref _firsts[bits.Peek(Bits)];

    // Passes over the AC symbols that follow the first bits of an index.
    private static SkipStep Extend(int index, int bits, SkipStep[] singles, byte[] lengths)
    {
        var distance = 0;
        while (distance < SkipStep.EndOfBlock)
        {
            var at = (index << bits) & ((1 << Bits) - 1);
            if (bits + lengths[at] > Bits) break;
            if (distance + (singles[at].Distance % SkipStep.EndOfBlock) >= Component.BlockSize - 1) break;
            (bits, distance) = (bits + singles[at].Bits, distance + singles[at].Distance);
        }
        return new((byte)bits, (byte)distance);
    }

    [InlineArray(1 << Bits)]
    private struct Table<T>
    {
        private T _first;
    }
}
