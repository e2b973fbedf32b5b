namespace Millrace.Webp;

/// <summary>A canonical Huffman code of a lossless stream (RFC 9649, section 3.7.2.1).</summary>
internal sealed class PrefixCode
{
    private const int SymbolBitsMax = 15;
    private const int LengthBitsMax = 7;

    private static readonly int[] LengthOrder = [17, 18, 0, 1, 2, 3, 4, 5, 16, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15];

    private readonly int[] _lengths;
    private readonly int[] _codes;
    private readonly bool _hasOneSymbol;

    private PrefixCode(int[] counts, int bitsMax)
    {
        _lengths = FindLengths(counts, 1);
        // Raising the rare symbols' counts flattens the tree.
        for (var floor = 2; _lengths.Max() > bitsMax; floor *= 2) _lengths = FindLengths(counts, floor);
        _hasOneSymbol = _lengths.Count(length => length > 0) == 1;
        _codes = new int[counts.Length];
        var (code, previous) = (0, 0);
        foreach (var (symbol, length) in _lengths.Index().Where(one => one.Item > 0).OrderBy(one => one.Item))
        {
            (code, previous) = (code << (length - previous), length);
            for (var bit = 0; bit < length; bit++) _codes[symbol] |= ((code >> bit) & 1) << (length - 1 - bit);
            code++;
        }
    }

    /// <summary>Creates the code for symbols with the given counts, and writes its description.</summary>
    public static PrefixCode Write(BitWriter bits, int[] counts)
    {
        if (counts.AsSpan(1).IndexOfAnyExcept(0) < 0)
        {
            // The simple form, with 0 as its only symbol.
            bits.Write(1, 4);
            return new([1], SymbolBitsMax);
        }
        var code = new PrefixCode(counts, SymbolBitsMax);
        var lengthCounts = new int[LengthOrder.Length];
        foreach (var length in code._lengths) lengthCounts[length]++;
        var lengthCode = new PrefixCode(lengthCounts, LengthBitsMax);
        bits.Write(0, 1);
        bits.Write(LengthOrder.Length - 4, 4);
        foreach (var length in LengthOrder) bits.Write(lengthCode._lengths[length], 3);
        // The lengths of all symbols follow.
        bits.Write(0, 1);
        foreach (var length in code._lengths) lengthCode.WriteSymbol(bits, length);
        return code;
    }

    public void WriteSymbol(BitWriter bits, int symbol) =>
        bits.Write(_codes[symbol], _hasOneSymbol ? 0 : _lengths[symbol]);

    private static int[] FindLengths(int[] counts, int floor)
    {
        var lengths = new int[counts.Length];
        var trees = new PriorityQueue<int[], long>(counts.Index().Where(one => one.Item > 0)
            .Select(one => (new[] { one.Index }, (long)Math.Max(one.Item, floor))));
        if (trees.Count == 1) lengths[trees.Peek()[0]] = 1;
        while (trees.TryDequeue(out var left, out var leftCount) && trees.TryDequeue(out var right, out var rightCount))
        {
            int[] symbols = [.. left, .. right];
            foreach (var symbol in symbols) lengths[symbol]++;
            trees.Enqueue(symbols, leftCount + rightCount);
        }
        return lengths;
    }
}
