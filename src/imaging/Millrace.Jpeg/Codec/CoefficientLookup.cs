using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// The result of one table lookup in a sequential scan: one or two coefficients, optionally followed by an EOB.
/// Distances are <see cref="BlockGroup"/> index offsets from the previous coefficient. If there is only one
/// coefficient, it is both the first and the last.
/// </summary>
/// <param name="Bits">The total length of the codes and additional bits, at most 27.</param>
/// <param name="ToFirst">The distance to the first coefficient.</param>
/// <param name="ToLast">The distance to the last coefficient, plus <see cref="EndOfBlock"/> if an EOB follows.</param>
/// <param name="First">The value of the first coefficient.</param>
/// <param name="Last">
/// The value of the last coefficient. In a <see cref="StepTable"/>, the step's bits must still be added to it as a
/// number, so that the last additional bits need not be part of the index.
/// </param>
internal readonly record struct DecodeStep(byte Bits, byte ToFirst, ushort ToLast, short First, short Last)
{
    /// <summary>
    /// The special distance value that marks the end of a block (EOB). It is larger than the distance to any
    /// coefficient.
    /// </summary>
    public const int EndOfBlock = 2 * BlockGroup.Length;

    /// <summary>
    /// The entry for an invalid or incomplete Huffman code. Its distance value is larger than that of any valid entry.
    /// </summary>
    public static DecodeStep None => new(0, 0, 4 * EndOfBlock, 0, 0);
}

/// <summary>A lookup table that is indexed by the next bits of a scan.</summary>
[InlineArray(1 << Bits)]
internal struct StepTable
{
    public const int Bits = 10;

    private DecodeStep _first;
}

/// <summary>
/// The DC and AC Huffman tables of a sequential scan, expanded to decode up to three symbols per lookup.
/// </summary>
internal sealed class CoefficientLookup
{
    // Three steps and the index of the next one fit the 64 bits of the reader.
    private const int StepBitsMax = 18;

    private const int SizeMax = 11;
    private const int ZeroRunSymbol = 0xF0;
    private const int CoefficientStride = BlockGroup.Mcus;

    private readonly HuffmanTable _dc;
    private readonly HuffmanTable _ac;
    private readonly StepTable _fromDc;
    private readonly StepTable _fromAc;

    public CoefficientLookup(HuffmanTable dc, HuffmanTable ac)
    {
        (_dc, _ac) = (dc, ac);
        var singles = new Symbol[1 << StepTable.Bits];
        for (var i = 0; i < singles.Length; i++) singles[i] = Describe(i, isDc: false);
        for (var i = 0; i < singles.Length; i++)
        {
            _fromDc[i] = Extend(Describe(i, isDc: true), i, singles);
            _fromAc[i] = Extend(singles[i], i, singles);
        }
    }

    /// <summary>Looks up the first symbols of a block without consuming any bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly DecodeStep PeekDc(UnstuffedBitReader bits) => ref _fromDc[bits.Peek(StepTable.Bits)];

    /// <summary>Looks up the next AC symbols without consuming any bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly DecodeStep PeekAc(UnstuffedBitReader bits) => ref _fromAc[bits.Peek(StepTable.Bits)];

    /// <summary>
    /// Decodes one symbol of any length. EOB and ZRL are returned as coefficients with the value zero.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public DecodeStep DecodeSymbol(uint ahead, bool isDc)
    {
        var code = (isDc ? _dc : _ac).Find((int)(ahead >> 16));
        var symbol = code & 0xFF;
        if (code == 0) return DecodeStep.None;
        if (isDc ? symbol <= SizeMax : (symbol & 0xF) is > 0 and <= SizeMax || symbol == ZeroRunSymbol)
            return DecodeCoefficient(code, ahead);
        return symbol == 0
            ? new((byte)(code >> 8), CoefficientStride, CoefficientStride + DecodeStep.EndOfBlock, 0, 0)
            : DecodeStep.None;
    }

    // T.81 F.2.2.1: a value whose first bit is 0 is negative.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static DecodeStep DecodeCoefficient(int code, uint ahead)
    {
        var (length, distance, size) = (code >> 8, (((code >> 4) & 0xF) + 1) * CoefficientStride, code & 0xF);
        var rest = ahead << length;
        var sign = ~(int)rest >> 31;
        var value = (short)(((int)((rest ^ (uint)sign) >> 1 >> (31 - size)) ^ sign) - sign);
        return new DecodeStep((byte)(length + size), (byte)distance, (ushort)distance, value, value);
    }

    // Adds a second coefficient and an EOB to an entry if the table index determines them.
    private static DecodeStep Extend(Symbol first, int index, Symbol[] singles)
    {
        if (!first.Fits(0)) return DecodeStep.None;
        var step = first.Step;
        var (bits, toLast, last) = ((int)step.Bits, (int)step.ToLast, step.Last);
        while (toLast < DecodeStep.EndOfBlock && bits < StepTable.Bits)
        {
            ref readonly var next = ref singles[(index << bits) & ((1 << StepTable.Bits) - 1)];
            if (!next.Fits(bits)) break;
            if (next.Step.ToLast >= DecodeStep.EndOfBlock) toLast += DecodeStep.EndOfBlock;
            else if (toLast == step.ToFirst) (toLast, last) = (toLast + next.Step.ToLast, next.Step.Last);
            else break;
            bits += next.Step.Bits;
        }
        var known = index << StepBitsMax >> (StepTable.Bits + StepBitsMax - bits);
        return new DecodeStep((byte)bits, step.ToFirst, (ushort)toLast, step.First, (short)(last - known));
    }

    // Decodes a symbol as if the bits after the index were 0.
    private Symbol Describe(int index, bool isDc)
    {
        var step = DecodeSymbol((uint)index << (32 - StepTable.Bits), isDc);
        var code = step.Bits - SequentialWriter.GetCategory(step.First);
        return new(step, step.Bits == 0 ? byte.MaxValue : Math.Min(step.Bits, code + 1));
    }

    // IndexBits covers the code and the sign. The value is linear in the remaining bits.
    private readonly record struct Symbol(DecodeStep Step, int IndexBits)
    {
        public bool Fits(int before) => before + IndexBits <= StepTable.Bits && before + Step.Bits <= StepBitsMax;
    }
}
