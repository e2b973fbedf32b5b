using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// What some bits of a sequential scan decode to: one or two coefficients, and maybe the end of their block. Distances
/// count places of a <see cref="BlockGroup"/> from the coefficient before. A single coefficient is both first and last.
/// </summary>
/// <param name="Bits">Of all codes and values, at most 27.</param>
/// <param name="ToFirst">Distance to the first coefficient.</param>
/// <param name="ToLast">Distance to the last one, plus <see cref="EndOfBlock"/> where that follows.</param>
/// <param name="First">Its value.</param>
/// <param name="Last">Its value.</param>
internal readonly record struct CodedStep(byte Bits, byte ToFirst, ushort ToLast, short First, short Last)
{
    /// <summary>Further than any coefficient.</summary>
    public const int EndOfBlock = 2 * BlockGroup.Length;

    /// <summary>Bits that are no code, or too few for one: further than any end of a block.</summary>
    public static CodedStep None => new(0, 0, 4 * EndOfBlock, 0, 0);
}

/// <summary>The steps that the next bits of a scan begin with.</summary>
[InlineArray(1 << Bits)]
internal struct StepTable
{
    public const int Bits = 10;

    private CodedStep _first;
}

/// <summary>A DC and an AC table of a sequential scan, prepared for up to three symbols with one lookup.</summary>
internal sealed class CoefficientCodes
{
    private const int SizeMax = 11;
    private const int LongRun = 0xF0;
    private const int Place = BlockGroup.Mcus;

    private readonly HuffmanTable _dc;
    private readonly HuffmanTable _ac;
    private readonly StepTable _fromDc;
    private readonly StepTable _fromAc;

    public CoefficientCodes(HuffmanTable dc, HuffmanTable ac)
    {
        (_dc, _ac) = (dc, ac);
        StepTable singles = default;
        for (var i = 0; i < 1 << StepTable.Bits; i++) singles[i] = Single((uint)i << (32 - StepTable.Bits), false);
        for (var i = 0; i < 1 << StepTable.Bits; i++)
        {
            _fromDc[i] = Extend(Single((uint)i << (32 - StepTable.Bits), true), i, singles);
            _fromAc[i] = Extend(singles[i], i, singles);
        }
    }

    /// <summary>Looks up the start of a block, without taking its bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly CodedStep FromDc(CodedBits bits) => ref _fromDc[bits.Look(StepTable.Bits)];

    /// <summary>Looks up what follows within a block, without taking its bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref readonly CodedStep FromAc(CodedBits bits) => ref _fromAc[bits.Look(StepTable.Bits)];

    /// <summary>Decodes one symbol of any length. The end of a block and 16 zeros are coefficients of zero.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public CodedStep Single(uint ahead, bool isDc)
    {
        var code = (isDc ? _dc : _ac).Find((int)(ahead >> 16));
        var symbol = code & 0xFF;
        if (code == 0) return CodedStep.None;
        if (isDc ? symbol <= SizeMax : (symbol & 0xF) is > 0 and <= SizeMax || symbol == LongRun)
            return Coefficient(code, ahead);
        return symbol == 0 ? new((byte)(code >> 8), Place, Place + CodedStep.EndOfBlock, 0, 0) : CodedStep.None;
    }

    // T.81 F.2.2.1: a value whose first bit is 0 is negative.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static CodedStep Coefficient(int code, uint ahead)
    {
        var (length, distance, size) = (code >> 8, (((code >> 4) & 0xF) + 1) * Place, code & 0xF);
        var rest = ahead << length;
        var sign = ~(int)rest >> 31;
        var value = (short)(((int)((rest ^ (uint)sign) >> 1 >> (31 - size)) ^ sign) - sign);
        return new CodedStep((byte)(length + size), (byte)distance, (ushort)distance, value, value);
    }

    // Adds a second coefficient and the end of the block, as far as they lie within the index.
    private static CodedStep Extend(CodedStep step, int index, in StepTable singles)
    {
        if (step.Bits > StepTable.Bits) return CodedStep.None;
        var (bits, toLast, last) = ((int)step.Bits, (int)step.ToLast, step.Last);
        while (toLast < CodedStep.EndOfBlock)
        {
            ref readonly var next = ref singles[(index << bits) & ((1 << StepTable.Bits) - 1)];
            if (next.Bits == 0 || bits + next.Bits > StepTable.Bits) break;
            if (next.ToLast >= CodedStep.EndOfBlock) toLast += CodedStep.EndOfBlock;
            else if (toLast == step.ToFirst) (toLast, last) = (toLast + next.ToLast, next.Last);
            else break;
            bits += next.Bits;
        }
        return new CodedStep((byte)bits, step.ToFirst, (ushort)toLast, step.First, last);
    }
}
