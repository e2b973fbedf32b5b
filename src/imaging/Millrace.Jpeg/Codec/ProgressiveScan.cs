using System.Numerics;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Decodes one progressive scan, one MCU row at a time, into the arrays of its components. All scans of a file advance
/// together, so only one row of coefficients is in memory.
/// </summary>
/// <param name="tables">The Huffman table of each component. Empty for a DC refinement scan.</param>
/// <param name="data">The entropy-coded data, including stuffed zeros.</param>
/// <param name="mcusAcross">The number of MCUs per row.</param>
internal sealed class ProgressiveScan(
    ScanHeader header, HuffmanTable[] tables, ReadOnlyMemory<byte> data, int mcusAcross) : IScan
{
    private const int ZeroRunLength = 15;

    // The maximum number of unused bytes to tolerate at the end of a scan. Some encoders write a few; viewers ignore
    // them, but libjpeg may report them as corrupt data.
    private const int StrayMax = 8;

    private readonly int[] _predicted = new int[header.Components.Length];
    private readonly DcLocation[] _mcu = [.. header.Components.SelectMany(GetDcLocations)];
    private ScanBitReader _bits;

    // The remaining length of the current EOB run, including the current block.
    private int _eobRun;

    public bool Decode(int row)
    {
        if (header.Components.Length > 1) return DecodeDc(_mcu, mcusAcross);
        var component = header.Components[0];
        var rows = Math.Min(component.Down, component.Height - (row * component.Down));
        for (var i = 0; i < rows; i++)
        {
            var (first, count) = (i * component.Stride, component.Width);
            var isSound = (header.IsDc, header.IsRefinement) switch
            {
                (true, _) => DecodeDc([new DcLocation(component.Dc, 0, first, 1)], count),
                (_, true) => RefineAc(component, first, count),
                _ => DecodeFirstAc(component, first, count),
            };
            if (!isSound) return false;
        }
        return true;
    }

    public bool IsComplete() =>
        _eobRun == 0 && _bits.IsAtEnd(data.Length, StrayMax)
        && Array.TrueForAll(tables, table => !table.HasFailed);

    private static IEnumerable<DcLocation> GetDcLocations(Component component, int index) =>
        from down in Enumerable.Range(0, component.Down)
        from across in Enumerable.Range(0, component.Across)
        select new DcLocation(component.Dc, index, (down * component.Stride) + across, component.Across);

    private bool DecodeDc(ReadOnlySpan<DcLocation> places, int count) =>
        header.IsRefinement ? RefineDc(places, count) : DecodeFirstDc(places, count);

    private bool DecodeFirstDc(ReadOnlySpan<DcLocation> places, int count)
    {
        var coded = data.Span;
        var bits = _bits;
        for (var i = 0; i < count; i++)
        {
            foreach (ref readonly var place in places)
            {
                bits.Fill(coded);
                var size = tables[place.Index].Read(ref bits);
                ref var predicted = ref _predicted[place.Index];
                predicted += bits.ReadSigned(size);
                if (predicted is < short.MinValue or > short.MaxValue) return false;
                place.Dc[place.First + (i * place.Step)] = (short)(predicted << header.Lowest);
            }
        }
        _bits = bits;
        return bits.Count >= 0;
    }

    private bool RefineDc(ReadOnlySpan<DcLocation> places, int count)
    {
        var coded = data.Span;
        var bits = _bits;
        for (var i = 0; i < count; i++)
        {
            foreach (ref readonly var place in places)
            {
                bits.Fill(coded);
                place.Dc[place.First + (i * place.Step)] |= (short)(bits.ReadBits(1) << header.Lowest);
            }
        }
        _bits = bits;
        return bits.Count >= 0;
    }

    private bool DecodeFirstAc(Component component, int first, int count)
    {
        var coded = data.Span;
        var (bits, table) = (_bits, tables[0]);
        var (last, lowest) = (header.Last, header.Lowest);
        var (end, empty) = (first + count, _eobRun);
        for (var block = first; block < end; block++)
        {
            if (empty > 0)
            {
                var skipped = Math.Min(empty, end - block);
                empty -= skipped;
                block += skipped - 1;
                continue;
            }
            var coefficients = component.GetAc(block);
            var nonZero = 0UL;
            for (var k = header.First; k <= last; k++)
            {
                bits.Fill(coded);
                var symbol = table.Read(ref bits);
                var (run, size) = (symbol >> 4, symbol & 0xF);
                if (size == 0 && run < ZeroRunLength)
                {
                    empty = (1 << run) + bits.ReadBits(run) - 1;
                    break;
                }
                k += run;
                if (size == 0) continue;
                if (k > last) return false;
                coefficients[k] = (short)(bits.ReadSigned(size) << lowest);
                nonZero |= 1UL << k;
            }
            component.NonZero[block] |= nonZero;
        }
        (_bits, _eobRun) = (bits, empty);
        return bits.Count >= 0;
    }

    private bool RefineAc(Component component, int first, int count)
    {
        var coded = data.Span;
        var band = MaskThrough(header.Last) & (ulong.MaxValue << header.First);
        var masks = component.NonZero.AsSpan(0, first + count);
        var empty = _eobRun;
        for (var block = first; block < masks.Length; block++)
        {
            if (empty == 0)
            {
                empty = RefineBlock(coded, component, block, band);
                if (empty < 0) return false;
                continue;
            }
            empty--;
            if ((masks[block] & band) != 0)
                ApplyCorrectionBits(ref _bits, coded, component, block, masks[block] & band);
        }
        _eobRun = empty;
        return _bits.Count >= 0;
    }

    /// <summary>Decodes an AC refinement block that is not part of an earlier EOB run.</summary>
    /// <returns>The number of following blocks in the EOB run, or -1 if the data is invalid.</returns>
    private int RefineBlock(ReadOnlySpan<byte> coded, Component component, int block, ulong band)
    {
        var (bits, table, nonZero, empty) = (_bits, tables[0], component.NonZero[block], 0);
        while (band != 0)
        {
            bits.Fill(coded);
            var symbol = table.Read(ref bits);
            var (run, size) = (symbol >> 4, symbol & 0xF);
            var passed = band;
            if (size == 0 && run < ZeroRunLength)
            {
                empty = (1 << run) + bits.ReadBits(run) - 1;
            }
            else
            {
                var next = NthBit(band & ~nonZero, run);
                passed &= next ^ (next - 1);
                if (size > (next == 0 ? 0 : 1)) return -1;
                if (size == 1) SetNewCoefficient(component, block, next, bits.ReadBits(1));
            }
            ApplyCorrectionBits(ref bits, coded, component, block, nonZero & passed);
            band ^= passed;
        }
        _bits = bits;
        return empty;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void SetNewCoefficient(Component component, int block, ulong bit, int sign)
    {
        var place = (block * Component.BlockSize) + BitOperations.TrailingZeroCount(bit);
        component.Ac[place] = (short)(((2 * sign) - 1) << header.Lowest);
        component.NonZero[block] |= bit;
    }

    /// <summary>
    /// Skips the lowest <paramref name="below"/> set bits and returns a mask with only the next set bit, or 0 if there
    /// is none.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong NthBit(ulong mask, int below)
    {
        for (; below > 0; below--) mask &= mask - 1;
        return mask & (0 - mask);
    }

    private static ulong MaskThrough(int last) => ulong.MaxValue >> (Component.BlockSize - 1 - last);

    /// <summary>Reads one correction bit for each coefficient in the mask.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void ApplyCorrectionBits(
        ref ScanBitReader bits, ReadOnlySpan<byte> coded, Component component, int block, ulong which)
    {
        for (var required = component.RequiredMasks[block]; (which & required) != 0; which &= which - 1)
        {
            if (bits.Count <= 0) bits.Fill(coded);

            // Avoid branching on the bit because its value is unpredictable.
            var place = (block * Component.BlockSize) + BitOperations.TrailingZeroCount(which);
            ref var coefficient = ref component.Ac[place];
            coefficient += (short)(((coefficient >> 15) | 1) * (bits.ReadBits(1) << header.Lowest));
        }
        bits.Discard(BitOperations.PopCount(which), coded);
    }

    /// <summary>
    /// The location of a block's DC coefficient in the first MCU, and the distance to the same block in the next MCU.
    /// </summary>
    private readonly record struct DcLocation(short[] Dc, int Index, int First, int Step);
}
