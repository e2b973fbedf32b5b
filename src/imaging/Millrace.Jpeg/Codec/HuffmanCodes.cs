namespace Millrace.Jpeg.Codec;

/// <summary>Codes by their symbols.</summary>
/// <param name="counts">Codes of 1 to 16 bits.</param>
/// <param name="symbols">In the order of their codes.</param>
internal sealed class HuffmanCodes(byte[] counts, byte[] symbols)
{
    private readonly BitString[] _bySymbol = Assign(counts, symbols);

    /// <summary>As DHT has them.</summary>
    public byte[] Table { get; } = [.. counts, .. symbols];

    /// <summary>The code of a symbol; without a bit where it has none.</summary>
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
