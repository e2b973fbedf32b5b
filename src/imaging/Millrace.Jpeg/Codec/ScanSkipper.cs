using System.Numerics;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Finds where the restart intervals of a sequential or progressive scan end, by reading their Huffman codes without
/// storing any coefficients (T.81 F.2 and G.2).
/// </summary>
internal sealed class ScanSkipper
{
    private const int LastCoefficient = Component.BlockSize - 1;
    private const int ZeroRunLength = 15;

    private readonly Member[] _members;
    private readonly bool _isProgressive;
    private readonly bool _isRefinement;
    private readonly int _first;
    private readonly int _last;
    private ScanBitReader _bits;
    private int _eobRun;

    private ScanSkipper(FrameBlocks frame, Member[] members, ReadOnlySpan<byte> header)
    {
        (_members, _isProgressive) = (members, frame.IsProgressive);
        (_first, _last, _isRefinement) = _isProgressive
            ? (header[^3], header[^2], header[^1] >> 4 > 0)
            : (0, LastCoefficient, false);
        Mcus = members.Length == 1 ? members[0].Blocks.Count : frame.Mcus;
    }

    /// <summary>The number of MCUs in the scan.</summary>
    public int Mcus { get; }

    private bool IsValid => _first <= _last && _last <= LastCoefficient
        && (!_isProgressive || _last == 0 || _members.Length == 1);

    /// <summary>Parses the body of a scan header. Returns null if it is invalid.</summary>
    public static ScanSkipper? Create(FrameBlocks frame, HuffmanTables tables, ReadOnlySpan<byte> header)
    {
        if (header is not [> 0 and <= 4 and var count, ..] || header.Length != 4 + (2 * count)) return null;
        var members = new Member[count];
        for (var i = 0; i < count; i++)
        {
            var (id, selectors) = (header[1 + (2 * i)], header[2 + (2 * i)]);
            if (Array.Find(frame.Components, one => one.Id == id) is not { } blocks) return null;
            members[i] = new(blocks, tables.GetDcTable(selectors >> 4), tables.GetAcTable(selectors & 0xF));
        }
        return new ScanSkipper(frame, members, header) is { IsValid: true } scan ? scan : null;
    }

    /// <summary>Reads one restart interval.</summary>
    /// <param name="data">The entropy-coded data up to the next marker.</param>
    /// <returns>
    /// The number of bytes used, and whether the last byte is padded with ones. Null if the data is invalid.
    /// </returns>
    public (int Bytes, bool IsPadded)? Skip(ReadOnlySpan<byte> data, int firstMcu, int mcus)
    {
        (_bits, _eobRun) = (default, 0);
        for (var mcu = firstMcu; mcu < firstMcu + mcus; mcu++)
        {
            if (!SkipMcu(data, mcu)) return null;
        }
        var padding = _bits.Count % 8;
        return (_bits.CountUsedBytes(data), _bits.ReadBits(padding) == (1 << padding) - 1);
    }

    private bool SkipMcu(ReadOnlySpan<byte> data, int mcu)
    {
        foreach (var member in _members)
        {
            for (var i = _members.Length == 1 ? 1 : member.Blocks.PerMcu; i > 0; i--)
            {
                if (!SkipDc(data, member.Dc) || !SkipAc(data, member, mcu) || _bits.Count < 0) return false;
            }
        }
        return true;
    }

    private bool SkipDc(ReadOnlySpan<byte> data, HuffmanTable? table)
    {
        if (_first > 0) return true;
        _bits.Fill(data);
        if (!_isRefinement && table is null) return false;
        var size = _isRefinement ? 1 : table!.Read(ref _bits) & 0xF;
        _bits.Skip(size);
        return table?.HasFailed != true;
    }

    private bool SkipAc(ReadOnlySpan<byte> data, Member member, int block)
    {
        if (_last == 0) return true;
        if (member.Ac is not { } table) return false;
        var unused = 0UL;
        ref var nonZero = ref _isProgressive ? ref member.Blocks.NonZero[block] : ref unused;
        var band = (ulong.MaxValue >> (LastCoefficient - _last)) & (ulong.MaxValue << Math.Max(_first, 1));
        while (band != 0 && _eobRun == 0)
        {
            if (!SkipSymbol(data, table, ref band, ref nonZero)) return false;
        }
        SkipCorrections(data, band & nonZero);
        if (_eobRun > 0) _eobRun--;
        return !table.HasFailed;
    }

    // Removes the coefficients that the symbol covers from the band.
    private bool SkipSymbol(ReadOnlySpan<byte> data, HuffmanTable table, ref ulong band, ref ulong nonZero)
    {
        _bits.Fill(data);
        var (run, size) = Math.DivRem(table.Read(ref _bits), 16);
        if (size == 0 && run < ZeroRunLength)
        {
            _eobRun = _isProgressive ? (1 << run) + _bits.ReadBits(run) : 1;
            return true;
        }
        _bits.Skip(size);
        // In a refinement scan, a run counts only the coefficients that are still zero.
        var next = ProgressiveScan.NthBit(_isRefinement ? band & ~nonZero : band, run);
        var passed = band & (next ^ (next - 1));
        SkipCorrections(data, passed & nonZero);
        band ^= passed;
        if (size > 0) nonZero |= next;
        return size == 0 || next != 0;
    }

    private void SkipCorrections(ReadOnlySpan<byte> data, ulong coefficients)
    {
        if (_isRefinement) _bits.Discard(BitOperations.PopCount(coefficients), data);
    }

    private sealed record Member(ComponentBlocks Blocks, HuffmanTable? Dc, HuffmanTable? Ac);
}
