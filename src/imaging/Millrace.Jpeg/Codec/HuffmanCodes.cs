namespace Millrace.Jpeg.Codec;

/// <summary>A Huffman encoding table, which maps symbols to codes.</summary>
/// <param name="counts">The number of codes of each length from 1 to 16 bits.</param>
/// <param name="symbols">The symbols in code order.</param>
internal sealed class HuffmanCodes(byte[] counts, byte[] symbols)
{
    private readonly BitString[] _bySymbol = Assign(counts, symbols);

    /// <summary>The table in DHT format: the counts followed by the symbols.</summary>
    public byte[] Table { get; } = [.. counts, .. symbols];

    /// <summary>Gets the code of a symbol. The code is empty if the symbol is not in the table.</summary>
    public BitString this[int symbol] => _bySymbol[symbol];

    private static BitString[] Assign(byte[] counts, byte[] symbols)
    {
        var found = new BitString[256];
        var (code, next) = (0, 0);
        for (var length = 1; length <= counts.Length; length++, code <<= 1)
        {
            for (var i = 0; i < counts[length - 1]; i++) found[symbols[next++]] = new BitString(code++, length);
        }
        return found;
    }
}
