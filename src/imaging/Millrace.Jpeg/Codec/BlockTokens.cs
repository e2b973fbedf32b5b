using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Buffers the entropy-coding symbols of a scan and counts their frequencies, so that they can be written after the
/// Huffman tables are chosen. Dispose the instance to return its pooled buffer.
/// </summary>
internal sealed class BlockTokens : IDisposable
{
    /// <summary>The number of Huffman tables: DC and AC, for luminance and for chrominance.</summary>
    public const int Tables = 4;

    private const int BlockTokensMax = Component.BlockSize + 2;
    private const int ZeroRunSymbol = 0xF0;
    private const int ZerosMax = 15;
    private const int Symbols = 256;
    private const int EndRunMax = (1 << 15) - 1;

    // A token is value << 10 | table << 8 | symbol.
    private const int ValueAt = 10;
    private const int CodeMask = (1 << ValueAt) - 1;

    private readonly int[] _frequencies = new int[Tables * Symbols];
    private int[] _tokens;
    private int _count;

    // The number of blocks in a progressive scan whose EOB has not been added yet.
    private int _endRun;

    /// <param name="blocks">The expected number of blocks.</param>
    public BlockTokens(int blocks) => _tokens = ArrayPool<int>.Shared.Rent(Math.Max(BlockTokensMax, blocks * 10));

    /// <summary>
    /// Returns the symbol frequencies of a table, plus the extra element that <see cref="OptimalCodes"/> needs.
    /// </summary>
    public int[] GetFrequencies(int table) => [.. _frequencies.AsSpan(table * Symbols, Symbols), 0];

    /// <summary>Returns the index of a table.</summary>
    /// <param name="isColor">Whether the table is for Cb and Cr.</param>
    public static int GetTable(bool isColor, bool isAc) => (isColor ? 2 : 0) + (isAc ? 1 : 0);

    /// <summary>Adds a DC coefficient, as the difference from that of the previous block.</summary>
    public void AddDc(bool isColor, int difference)
    {
        if (_count > _tokens.Length - BlockTokensMax) Grow();
        _tokens[_count++] = CreateToken(GetTable(isColor, isAc: false) * Symbols, difference);
    }

    /// <summary>Adds the AC coefficients of a block to a sequential scan, after <see cref="AddDc"/>.</summary>
    /// <param name="coefficients">The output of <see cref="BlockQuantizer"/>.</param>
    /// <param name="nonZero">A bit mask of the nonzero AC coefficients.</param>
    public void AddAc(bool isColor, ReadOnlySpan<short> coefficients, ulong nonZero)
    {
        var table = GetTable(isColor, isAc: true) * Symbols;
        if (AddCoefficients(table, coefficients, nonZero, before: 0) < Component.BlockSize - 1)
            _tokens[_count++] = CreateToken(table, 0);
    }

    /// <summary>Adds a band of a block to a progressive scan. Call <see cref="EndRun"/> after the last block.</summary>
    /// <param name="band">The first and the last coefficient, in zigzag order.</param>
    public void AddBand(bool isColor, ReadOnlySpan<short> coefficients, ulong nonZero, (int First, int Last) band)
    {
        nonZero &= (ulong.MaxValue << band.First) & (ulong.MaxValue >> (Component.BlockSize - 1 - band.Last));
        if (nonZero != 0 || _endRun == EndRunMax) EndRun(isColor);
        var table = GetTable(isColor, isAc: true) * Symbols;
        if (nonZero == 0 || AddCoefficients(table, coefficients, nonZero, band.First - 1) < band.Last) _endRun++;
    }

    /// <summary>Adds one symbol for all pending EOBs of a progressive scan (T.81 G.1.2.2).</summary>
    public void EndRun(bool isColor)
    {
        if (_count > _tokens.Length - BlockTokensMax) Grow();
        if (_endRun == 0) return;
        var size = int.Log2(_endRun);
        _tokens[_count++] = CreateToken((GetTable(isColor, isAc: true) * Symbols) | (size << 4), 0)
            | ((_endRun - (1 << size)) << ValueAt);
        _endRun = 0;
    }

    /// <summary>Writes all blocks. Returns false if the output size limit is reached.</summary>
    /// <param name="codes">The codes of each table, or null for a table that the scan does not use.</param>
    /// <param name="writer">A writer that is positioned after the scan header.</param>
    public bool Write(HuffmanCodes?[] codes, SequentialWriter writer)
    {
        Span<BitString> all = stackalloc BitString[Tables * Symbols];
        for (var table = 0; table < codes.Length; table++)
        {
            for (var symbol = 0; codes[table] is { } used && symbol < Symbols; symbol++)
            {
                var size = (symbol & 0xF) == 0 && symbol != ZeroRunSymbol ? symbol >> 4 : symbol & 0xF;
                all[(table * Symbols) + symbol] = used[symbol].Append(new BitString(0, size));
            }
        }
        for (var first = 0; first < _count; first += Component.BlockSize)
        {
            if (!writer.TryReserveBlock()) return false;
            foreach (var token in _tokens.AsSpan(first, Math.Min(Component.BlockSize, _count - first)))
            {
                var code = all[token & CodeMask];
                writer.WriteBits(new BitString(code.Bits | (token >> ValueAt), code.Length));
            }
        }
        return true;
    }

    public void Dispose() => ArrayPool<int>.Shared.Return(_tokens);

    // Returns the zigzag index of the last coefficient.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int AddCoefficients(int table, ReadOnlySpan<short> coefficients, ulong nonZero, int before)
    {
        var (tokens, count, places) = (_tokens, _count, BlockQuantizer.CoefficientIndices);
        for (; nonZero != 0; nonZero &= nonZero - 1)
        {
            var at = BitOperations.TrailingZeroCount(nonZero);
            var zeros = at - before - 1;
            for (; zeros > ZerosMax; zeros -= ZerosMax + 1) tokens[count++] = CreateToken(table | ZeroRunSymbol, 0);
            tokens[count++] = CreateToken(table | (zeros << 4), coefficients[places[at]]);
            before = at;
        }
        _count = count;
        return before;
    }

    // Creates a token and increments the frequency of its symbol.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int CreateToken(int tableAndRun, int value)
    {
        var size = SequentialWriter.GetCategory(value);
        _frequencies[tableAndRun | size]++;
        return tableAndRun | size | (((value + (value >> 31)) & ((1 << size) - 1)) << ValueAt);
    }

    private void Grow()
    {
        var larger = ArrayPool<int>.Shared.Rent(_tokens.Length * 2);
        _tokens.AsSpan(0, _count).CopyTo(larger);
        ArrayPool<int>.Shared.Return(_tokens);
        _tokens = larger;
    }
}
