using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// A Huffman decoding table. Codes of up to nine bits need a single lookup; longer codes are searched by length.
/// </summary>
internal sealed class HuffmanTable
{
    /// <summary>The maximum code length in bits.</summary>
    private const int LengthMax = 16;

    private const int SymbolsMax = 256;
    private const int LookupBits = 9;

    /// <summary>The result for an invalid code: length 16 and symbol 0.</summary>
    private const int NoCode = LengthMax << 8;

    // Each entry is (length << 8) | symbol, or 0 if the code is longer than the lookup.
    private readonly ushort[] _shortCodes = new ushort[1 << LookupBits];

    // For each code length: the exclusive upper bound of its codes, left-aligned to 16 bits, and the offset that
    // converts a code to a symbol index.
    private readonly int[] _ends = new int[LengthMax + 1];
    private readonly int[] _offsets = new int[LengthMax + 1];
    private readonly byte[] _symbols;

    private HuffmanTable(byte[] symbols) => _symbols = symbols;

    /// <summary>Whether an invalid code has been read.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether every symbol is a valid DC magnitude category (at most 15).</summary>
    public bool IsValidForDc => Array.TrueForAll(_symbols, symbol => symbol <= 15);

    /// <summary>Creates a table from its DHT representation.</summary>
    /// <param name="counts">The number of codes of each length from 1 to 16 bits.</param>
    /// <param name="symbols">The symbols in code order, one per code.</param>
    /// <returns>
    /// Null if the table is invalid, including if it needs the reserved all-ones code (T.81 Annex C).
    /// </returns>
    public static HuffmanTable? Create(ReadOnlySpan<byte> counts, ReadOnlySpan<byte> symbols)
    {
        if (symbols.Length is 0 or > SymbolsMax) return null;
        var table = new HuffmanTable(symbols.ToArray());
        var (code, index) = (0, 0);
        for (var length = 1; length <= LengthMax; length++)
        {
            table._offsets[length] = index - code;
            for (var i = 0; i < counts[length - 1]; i++, code++, index++)
            {
                if (length <= LookupBits) table.AddShortCode(code, length, symbols[index]);
            }
            if (counts[length - 1] > 0 && code >= 1 << length) return null;
            table._ends[length] = code << (LengthMax - length);
            code <<= 1;
        }
        return table;
    }

    /// <summary>Reads the next symbol. The reader must have at least 16 bits buffered.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Read(ref ScanBitReader bits)
    {
        var found = Find(bits.Lookahead);
        if (found == 0) found = MarkFailed();
        bits.Skip(found >> 8);
        return found & 0xFF;
    }

    /// <summary>
    /// Looks up the code at the start of the given 16 bits. Returns the code length in the high byte and the symbol in
    /// the low byte, or 0 if the code is invalid.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Find(int ahead)
    {
        int found = _shortCodes[ahead >> (LengthMax - LookupBits)];
        return found == 0 ? FindLongCode(ahead) : found;
    }

    private void AddShortCode(int code, int length, byte symbol)
    {
        var first = code << (LookupBits - length);
        if (first >= _shortCodes.Length) return;
        var span = 1 << (LookupBits - length);
        _shortCodes.AsSpan(first, Math.Min(span, _shortCodes.Length - first)).Fill((ushort)((length << 8) | symbol));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int FindLongCode(int ahead)
    {
        for (var length = LookupBits + 1; length <= LengthMax; length++)
        {
            if (ahead >= _ends[length]) continue;
            var index = (ahead >> (LengthMax - length)) + _offsets[length];
            if (index < 0 || index >= _symbols.Length) break;
            return (length << 8) | _symbols[index];
        }
        return 0;
    }

    private int MarkFailed()
    {
        HasFailed = true;
        return NoCode;
    }
}
