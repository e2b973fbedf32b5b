using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// One block position in the MCUs of a sequential scan, with its coefficients for eight MCUs. The blocks form a
/// circular list that the entropy decoder follows.
/// </summary>
internal sealed class McuBlock(int component, int x, int y, CoefficientLookup codes, SkipLookup? skips)
{
    private const int IndexMask = BlockGroup.Length - 1;
    private const int LastCoefficientIndex = BlockGroup.Length - BlockGroup.Mcus;

    private readonly CoefficientLookup _codes = codes;
    private readonly SkipLookup? _skips = skips;
    private McuBlock? _next;
    private int _mcusToNext;
    private BlockGroup _group;

    public int Component => component;

    public int X => x;

    public int Y => y;

    public ref BlockGroup Group => ref _group;

    /// <summary>Links the blocks of an MCU into a circular list, in scan order.</summary>
    public static void Link(McuBlock[] blocks)
    {
        for (var i = 0; i < blocks.Length; i++) blocks[i]._next = blocks[(i + 1) % blocks.Length];
        blocks[^1]._mcusToNext = 1;
    }

    /// <summary>
    /// Decodes whole MCUs, starting with this block. Each DC coefficient is stored as the difference from the previous
    /// one. This method takes a third of the conversion time, so all calls are inlined to keep the state in registers.
    /// </summary>
    /// <param name="source">A bit reader whose buffer has been filled. One block consumes at most 64 × 27 bits.</param>
    /// <param name="data">The scan data, with byte stuffing removed.</param>
    /// <param name="mcu">The index of the first MCU within the group.</param>
    /// <param name="end">The exclusive end index, at most 8.</param>
    /// <returns>False if the data is invalid.</returns>
    public bool ReadMcus(ref UnstuffedBitReader source, ReadOnlySpan<byte> data, int mcu, int end)
    {
        var bits = source;
        for (var block = this; mcu < end; mcu += block._mcusToNext, block = block._next!)
        {
            var (table, at) = (block._codes, mcu - BlockGroup.Mcus);
            ref readonly var step = ref table.PeekDc(bits);
            while (true)
            {
                bits.Fill(data);
                if (at + step.ToLast < LastCoefficientIndex)
                {
                    step = ref block.StoreAndPeek(step, table, ref bits, ref at);
                    if (at + step.ToLast < LastCoefficientIndex)
                    {
                        step = ref block.StoreAndPeek(step, table, ref bits, ref at);
                        if (at + step.ToLast < LastCoefficientIndex)
                        {
                            step = ref block.StoreAndPeek(step, table, ref bits, ref at);
                            continue;
                        }
                    }
                }
                if ((uint)(at + step.ToLast - DecodeStep.EndOfBlock) < LastCoefficientIndex)
                {
                    block.Store(step, bits.Read(step.Bits), ref at);
                    break;
                }
                // Slow path for a long code, or for the last coefficient of a block, where the lookup may have read
                // into the next block.
                bits.Fill(data);
                var one = table.DecodeSymbol(bits.Lookahead, isDc: at < 0);
                bits.Skip(one.Bits);
                block.Store(one, 0, ref at);
                if ((at & ~DecodeStep.EndOfBlock) > IndexMask) return false;
                if (at >= LastCoefficientIndex) break;
                step = ref table.PeekAc(bits);
            }
        }
        source = bits;
        return true;
    }

    /// <summary>Like <see cref="ReadMcus"/>, but only validates the AC coefficients.</summary>
    public bool ReadDcOfMcus(ref UnstuffedBitReader source, ReadOnlySpan<byte> data, int mcu, int end)
    {
        const int last = LastCoefficientIndex / BlockGroup.Mcus;
        var bits = source;
        for (var block = this; mcu < end; mcu += block._mcusToNext, block = block._next!)
        {
            var table = block._skips!;
            ref readonly var first = ref table.PeekFirst(bits);
            bits.Fill(data);
            int at = first.Skip.Distance;
            bits.Skip(first.Skip.Bits);
            block._group[mcu & IndexMask] = first.Dc;
            if (first.Skip.Bits == 0)
            {
                var slow = block._codes.DecodeSymbol(bits.Lookahead, isDc: true);
                if (slow.Bits == 0) return false;
                bits.Skip(slow.Bits);
                block._group[mcu & IndexMask] = slow.First;
            }
            while (at < last)
            {
                ref readonly var step = ref table.Peek(bits);
                bits.Fill(data);
                if (at + step.Distance < last)
                {
                    at += step.Distance;
                    bits.Skip(step.Bits);
                    step = ref table.Peek(bits);
                    if (at + step.Distance < last)
                    {
                        at += step.Distance;
                        bits.Skip(step.Bits);
                        continue;
                    }
                }
                if ((uint)(at + step.Distance - SkipStep.EndOfBlock) < last)
                {
                    bits.Skip(step.Bits);
                    break;
                }
                bits.Fill(data);
                var one = block._codes.DecodeSymbol(bits.Lookahead, isDc: false);
                bits.Skip(one.Bits);
                at += one.ToLast / BlockGroup.Mcus;
                if ((at & ~SkipStep.EndOfBlock) > last) return false;
            }
        }
        source = bits;
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref readonly DecodeStep StoreAndPeek(
        scoped in DecodeStep step, CoefficientLookup table, scoped ref UnstuffedBitReader bits, scoped ref int at)
    {
        Store(step, bits.Read(step.Bits), ref at);
        return ref table.PeekAc(bits);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Store(in DecodeStep step, int addend, ref int at)
    {
        _group[(at + step.ToFirst) & IndexMask] = step.First;
        at += step.ToLast;
        _group[at & IndexMask] = (short)(step.Last + addend);
    }
}
