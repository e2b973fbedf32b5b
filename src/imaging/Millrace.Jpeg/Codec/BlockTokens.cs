using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Millrace.Jpeg.Buffers;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Encodes a scan. Its symbols are buffered and counted, so that they can be written after the Huffman tables are
/// chosen. If the buffer fills up, the tables are chosen from the symbols so far. Dispose the instance to return its
/// pooled buffer.
/// </summary>
internal sealed class BlockTokens : IDisposable
{
    // The number of Huffman tables: DC and AC, for luminance and for chrominance.
    private const int Tables = 4;

    // 8 MiB, which is enough for a file of more than a megabyte.
    private const int TokensMax = 2 << 20;

    // The encoded bytes overwrite the tokens. They are shorter, but are written eight bytes at a time.
    private const int FirstToken = 2;

    private const int ValueMax = 1 << StandardHuffmanCodes.DcSizeMax;
    private const int BlockTokensMax = Component.BlockSize + 2;
    private const int ZeroRunSymbol = 0xF0;
    private const int ZerosMax = 15;
    private const int Symbols = 256;
    private const int EndRunMax = (1 << 15) - 1;

    // A token is value << 10 | table << 8 | symbol.
    private const int ValueAt = 10;
    private const int CodeMask = (1 << ValueAt) - 1;

    private static readonly HuffmanCodes[] StandardCodes =
    [
        StandardHuffmanCodes.Luminance.DcCodes, StandardHuffmanCodes.Luminance.AcCodes,
        StandardHuffmanCodes.Chrominance.DcCodes, StandardHuffmanCodes.Chrominance.AcCodes,
    ];

    // The additional bits and the size of each value, as parts of a token.
    private static readonly int[] Values = [.. Enumerable.Range(-ValueMax, 2 * ValueMax).Select(EncodeValue)];

    private readonly PooledBuffer<int> _tokens;
    private readonly bool _isOptimized;
    private readonly List<byte[]> _parts = [];
    private PerSymbol<int> _frequencies;
    private PerSymbol<BitString> _codes;
    private int _count = FirstToken;

    // The bits after the last whole byte.
    private (ulong Bits, int Count) _pending;

    // The number of blocks in a progressive scan whose EOB has not been added yet.
    private int _endRun;

    /// <param name="blocks">The number of blocks.</param>
    /// <param name="isOptimized">Whether to compute optimal Huffman tables instead of using the standard ones.</param>
    public BlockTokens(int blocks, bool isOptimized)
    {
        _tokens = new((int)Math.Min(TokensMax, (blocks + 2L) * BlockTokensMax));
        _isOptimized = isOptimized;
    }

    /// <summary>The Huffman tables in DHT format. Complete after <see cref="Finish"/>.</summary>
    public List<byte> HuffmanTables { get; } = [];

    /// <summary>Adds a DC coefficient, as the difference from that of the previous block.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AddDc(bool isColor, int difference)
    {
        if (_count > _tokens.Span.Length - BlockTokensMax) Flush(isLast: false);
        _tokens.Span[_count++] = Count((GetTable(isColor, isAc: false) * Symbols) | Values[difference + ValueMax]);
    }

    /// <summary>Adds the AC coefficients of a block to a sequential scan, after <see cref="AddDc"/>.</summary>
    /// <param name="coefficients">The output of <see cref="BlockQuantizer"/>.</param>
    /// <param name="nonZero">A bit mask of the nonzero AC coefficients.</param>
    public void AddAc(bool isColor, ReadOnlySpan<short> coefficients, ulong nonZero)
    {
        var table = GetTable(isColor, isAc: true) * Symbols;
        if (AddCoefficients(table, coefficients, nonZero, before: 0) < Component.BlockSize - 1)
            _tokens.Span[_count++] = Count(table);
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
        if (_count > _tokens.Span.Length - BlockTokensMax) Flush(isLast: false);
        if (_endRun == 0) return;
        var size = int.Log2(_endRun);
        _tokens.Span[_count++] = Count((GetTable(isColor, isAc: true) * Symbols) | (size << 4))
            | ((_endRun - (1 << size)) << ValueAt);
        _endRun = 0;
    }

    /// <summary>Returns the entropy-coded data. Call this method once, after the last block.</summary>
    public IReadOnlyList<byte[]> Finish()
    {
        Flush(isLast: true);
        return _parts;
    }

    public void Dispose() => _tokens.Dispose();

    private static int GetTable(bool isColor, bool isAc) => (isColor ? 2 : 0) + (isAc ? 1 : 0);

    private static int EncodeValue(int value)
    {
        var size = SequentialWriter.GetCategory(value);
        return size | (default(BitString).AppendSigned(value, size).Bits << ValueAt);
    }

    // Adds a zero after each 0xFF, which would otherwise start a marker.
    private static byte[] Stuff(ReadOnlySpan<byte> bytes)
    {
        var stuffed = new byte[bytes.Length + bytes.Count((byte)0xFF)];
        var at = 0;
        for (int length; (length = bytes.IndexOf((byte)0xFF) + 1) > 0; at += length + 1, bytes = bytes[length..])
            bytes[..length].CopyTo(stuffed.AsSpan(at));
        bytes.CopyTo(stuffed.AsSpan(at));
        return stuffed;
    }

    // Returns the zigzag index of the last coefficient.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int AddCoefficients(int table, ReadOnlySpan<short> coefficients, ulong nonZero, int before)
    {
        var tokens = _tokens.Span;
        var (count, places, values) = (_count, BlockQuantizer.CoefficientIndices, Values);
        for (; nonZero != 0; nonZero &= nonZero - 1)
        {
            var at = BitOperations.TrailingZeroCount(nonZero);
            var zeros = at - before - 1;
            for (; zeros > ZerosMax; zeros -= ZerosMax + 1) tokens[count++] = Count(table | ZeroRunSymbol);
            tokens[count++] = Count(table | (zeros << 4) | values[coefficients[places[at]] + ValueMax]);
            before = at;
        }
        _count = count;
        return before;
    }

    // Increments the frequency of a token's symbol, and returns the token.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Count(int token)
    {
        _frequencies[token & CodeMask]++;
        return token;
    }

    private void Flush(bool isLast)
    {
        for (var table = 0; _parts.Count == 0 && table < Tables; table++) ChooseCodes(table, isLast);
        var bytes = MemoryMarshal.AsBytes(_tokens.Span);
        var length = Encode(_tokens.Span[FirstToken.._count], bytes);
        // The last byte is padded with 1 bits.
        if (isLast && _pending.Count > 0)
            bytes[length++] = (byte)(((int)_pending.Bits << (8 - _pending.Count)) | (0xFF >> _pending.Count));
        _parts.Add(Stuff(bytes[..length]));
        _count = FirstToken;
    }

    private void ChooseCodes(int table, bool isComplete)
    {
        int[] frequencies = [.. _frequencies[(table * Symbols)..][..Symbols], 0];
        if (!frequencies.AsSpan().ContainsAnyExcept(0)) return;
        if (!isComplete) AllowAllSymbols(frequencies, isAc: table % 2 == 1);
        var codes = _isOptimized ? OptimalCodes.Build(frequencies) : StandardCodes[table];
        HuffmanTables.AddRange([(byte)(((table & 1) << 4) | (table >> 1)), .. codes.Table]);
        for (var symbol = 0; symbol < Symbols; symbol++)
        {
            var size = (symbol & 0xF) == 0 && symbol != ZeroRunSymbol ? symbol >> 4 : symbol & 0xF;
            _codes[(table * Symbols) + symbol] = codes[symbol].Append(new BitString(0, size));
        }
    }

    private static void AllowAllSymbols(int[] frequencies, bool isAc)
    {
        for (var symbol = 0; symbol < Symbols; symbol++)
        {
            if (isAc ? (symbol & 0xF) <= StandardHuffmanCodes.AcSizeMax : symbol <= StandardHuffmanCodes.DcSizeMax)
                frequencies[symbol]++;
        }
    }

    // Returns the number of whole bytes. The lengths of the codes are unpredictable, so the loop has no branches.
    private int Encode(ReadOnlySpan<int> tokens, Span<byte> target)
    {
        var ((bits, count), length) = (_pending, 0);
        foreach (var token in tokens)
        {
            ref readonly var code = ref _codes[token & CodeMask];
            bits = (bits << code.Length) | (uint)(code.Bits | (token >> ValueAt));
            count += code.Length;
            BinaryPrimitives.WriteUInt64BigEndian(target.Slice(length, sizeof(ulong)), bits << -count);
            length += count >> 3;
            count &= 7;
        }
        _pending = (bits, count);
        return length;
    }

    [InlineArray(Tables * Symbols)]
    private struct PerSymbol<T>
    {
        private T _first;
    }
}
