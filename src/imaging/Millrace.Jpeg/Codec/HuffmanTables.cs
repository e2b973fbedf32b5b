namespace Millrace.Jpeg.Codec;

/// <summary>The tables that DHT segments have defined so far; a later one takes the place of an earlier one.</summary>
internal sealed class HuffmanTables
{
    private const int TablesMax = 4;
    private const int SymbolCounts = 16;

    private readonly HuffmanTable?[] _dc = new HuffmanTable?[TablesMax];
    private readonly HuffmanTable?[] _ac = new HuffmanTable?[TablesMax];

    /// <summary>For the first coefficients; null where there is none of that number.</summary>
    public HuffmanTable? Dc(int number) => _dc.ElementAtOrDefault(number);

    /// <summary>For the others; null where there is none of that number.</summary>
    public HuffmanTable? Ac(int number) => _ac.ElementAtOrDefault(number);

    /// <summary>Reads a segment; false where it is not in order.</summary>
    /// <param name="body">Behind its length.</param>
    public bool Take(ReadOnlySpan<byte> body)
    {
        while (!body.IsEmpty)
        {
            if (body.Length < 1 + SymbolCounts) return false;
            var (kind, number) = (body[0] >> 4, body[0] & 0xF);
            var counts = body.Slice(1, SymbolCounts);
            var symbols = 0;
            foreach (var count in counts) symbols += count;
            body = body[(1 + SymbolCounts)..];
            if (kind > 1 || number >= TablesMax || symbols > body.Length) return false;
            if (HuffmanTable.Create(counts, body[..symbols]) is not { } table) return false;
            (kind == 0 ? _dc : _ac)[number] = table;
            body = body[symbols..];
        }
        return true;
    }
}
