namespace Millrace.Jpeg.Codec;

/// <summary>
/// The Huffman tables defined by the DHT segments so far. A later definition replaces an earlier one.
/// </summary>
internal sealed class HuffmanTables
{
    private const int TablesMax = 4;
    private const int SymbolCounts = 16;

    private readonly HuffmanTable?[] _dc = new HuffmanTable?[TablesMax];
    private readonly HuffmanTable?[] _ac = new HuffmanTable?[TablesMax];

    /// <summary>Returns the DC table with the given selector, or null if it is not defined.</summary>
    public HuffmanTable? GetDcTable(int number) => _dc.ElementAtOrDefault(number);

    /// <summary>Returns the AC table with the given selector, or null if it is not defined.</summary>
    public HuffmanTable? GetAcTable(int number) => _ac.ElementAtOrDefault(number);

    /// <summary>Parses the body of a DHT segment. Returns false if it is invalid.</summary>
    public bool TryParse(ReadOnlySpan<byte> body)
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
