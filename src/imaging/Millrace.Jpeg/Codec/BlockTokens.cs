using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Buffers the entropy-coding symbols of an image and counts their frequencies, so that they can be written after the
/// Huffman tables are chosen. Dispose the instance to return its pooled buffer.
/// </summary>
internal sealed class BlockTokens : IDisposable
{
    /// <summary>The number of Huffman tables: DC and AC, for luminance and for chrominance.</summary>
    public const int Tables = 4;

    private const int BlockTokensMax = Component.BlockSize + 1;
    private const int ZeroRunSymbol = 0xF0;
    private const int ZerosMax = 15;
    private const int Symbols = 256;

    // A token is value << 10 | table << 8 | symbol.
    private const int ValueAt = 10;
    private const int CodeMask = (1 << ValueAt) - 1;

    private readonly int[] _frequencies = new int[Tables * Symbols];
    private int[] _tokens;
    private int _count;

    /// <param name="blocks">The expected number of blocks.</param>
    public BlockTokens(int blocks) => _tokens = ArrayPool<int>.Shared.Rent(Math.Max(BlockTokensMax, blocks * 8));

    /// <summary>
    /// Returns the symbol frequencies of a table, plus the extra element that <see cref="OptimalCodes"/> needs.
    /// </summary>
    public int[] GetFrequencies(int table) => [.. _frequencies.AsSpan(table * Symbols, Symbols), 0];

    /// <summary>Adds the symbols of a block.</summary>
    /// <param name="isColor">Whether the block belongs to Cb or Cr.</param>
    /// <param name="difference">The difference from the DC coefficient of the previous block.</param>
    /// <param name="coefficients">The output of <see cref="BlockQuantizer"/>. The DC coefficient is ignored.</param>
    /// <param name="nonZero">A bit mask of the nonzero AC coefficients.</param>
    public void Add(bool isColor, int difference, ReadOnlySpan<short> coefficients, ulong nonZero)
    {
        if (_count > _tokens.Length - BlockTokensMax) Grow();
        var (tokens, count, places) = (_tokens, _count, BlockQuantizer.CoefficientIndices);
        var ac = (isColor ? 3 : 1) * Symbols;
        tokens[count++] = CreateToken(ac - Symbols, difference);
        var before = 0;
        for (; nonZero != 0; nonZero &= nonZero - 1)
        {
            var at = BitOperations.TrailingZeroCount(nonZero);
            var zeros = at - before - 1;
            for (; zeros > ZerosMax; zeros -= ZerosMax + 1) tokens[count++] = CreateToken(ac | ZeroRunSymbol, 0);
            tokens[count++] = CreateToken(ac | (zeros << 4), coefficients[places[at]]);
            before = at;
        }
        if (before < Component.BlockSize - 1) tokens[count++] = CreateToken(ac, 0);
        _count = count;
    }

    /// <summary>Writes all blocks. Returns false if the output size limit is reached.</summary>
    /// <param name="codes">The codes of each table.</param>
    /// <param name="writer">A writer that is positioned after the scan header.</param>
    public bool Write(HuffmanCodes[] codes, SequentialWriter writer)
    {
        Span<BitString> all = stackalloc BitString[Tables * Symbols];
        for (var i = 0; i < codes.Length * Symbols; i++)
            all[i] = codes[i / Symbols][i % Symbols].Append(new BitString(0, i & 0xF));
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
