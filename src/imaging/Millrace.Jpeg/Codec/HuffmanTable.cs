using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Finds the symbol of a code: by one look where the code has up to nine bits, by its length otherwise.
/// </summary>
internal sealed class HuffmanTable
{
    /// <summary>Of a code, in bits.</summary>
    private const int LengthMax = 16;

    private const int SymbolsMax = 256;
    private const int LookBits = 9;

    /// <summary>What stands for no code at all: 16 bits that mean the symbol 0.</summary>
    private const int NoCode = LengthMax << 8;

    // Length and symbol, 0 where the code is longer.
    private readonly ushort[] _brief = new ushort[1 << LookBits];

    // By length: the first 16 bits past its codes, and what makes an index of symbols out of a code.
    private readonly int[] _ends = new int[LengthMax + 1];
    private readonly int[] _offsets = new int[LengthMax + 1];
    private readonly byte[] _symbols;

    private HuffmanTable(byte[] symbols) => _symbols = symbols;

    /// <summary>Whether bits were met that are no code.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether every symbol can stand for a DC difference, which has 15 bits at most.</summary>
    public bool FitsDc => Array.TrueForAll(_symbols, symbol => symbol <= 15);

    /// <summary>A table as DHT has it.</summary>
    /// <param name="counts">Codes of 1 to 16 bits.</param>
    /// <param name="symbols">As many as all counts together.</param>
    /// <returns>Null where there can be no such codes; one of ones alone is none (T.81 C).</returns>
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
                if (length <= LookBits) table.AddBrief(code, length, symbols[index]);
            }
            if (counts[length - 1] > 0 && code >= 1 << length) return null;
            table._ends[length] = code << (LengthMax - length);
            code <<= 1;
        }
        return table;
    }

    /// <summary>Takes the next symbol; 16 bits have to be ready.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Read(ref ScanBits bits)
    {
        var found = Find(bits.Ahead);
        if (found == 0) found = Failed();
        bits.Skip(found >> 8);
        return found & 0xFF;
    }

    /// <summary>
    /// The code that these bits begin with: its length, shifted by 8, and its symbol; 0 where it is none.
    /// </summary>
    /// <param name="ahead">16 bits.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Find(int ahead)
    {
        int found = _brief[ahead >> (LengthMax - LookBits)];
        return found == 0 ? Long(ahead) : found;
    }

    private void AddBrief(int code, int length, byte symbol)
    {
        var first = code << (LookBits - length);
        if (first >= _brief.Length) return;
        var span = 1 << (LookBits - length);
        _brief.AsSpan(first, Math.Min(span, _brief.Length - first)).Fill((ushort)((length << 8) | symbol));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Long(int ahead)
    {
        for (var length = LookBits + 1; length <= LengthMax; length++)
        {
            if (ahead >= _ends[length]) continue;
            var index = (ahead >> (LengthMax - length)) + _offsets[length];
            if (index < 0 || index >= _symbols.Length) break;
            return (length << 8) | _symbols[index];
        }
        return 0;
    }

    private int Failed()
    {
        HasFailed = true;
        return NoCode;
    }
}
