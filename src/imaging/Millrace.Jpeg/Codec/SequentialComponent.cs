namespace Millrace.Jpeg.Codec;

/// <summary>A component of a sequential frame.</summary>
/// <param name="id">The component identifier used in the SOF and SOS segments.</param>
/// <param name="across">The horizontal sampling factor.</param>
/// <param name="down">The vertical sampling factor.</param>
/// <param name="stepsNumber">The quantization table selector.</param>
internal sealed class SequentialComponent(byte id, int across, int down, int stepsNumber)
{
    public byte Id => id;

    public int Across => across;

    public int Down => down;

    public int QuantizationSelector => stepsNumber;

    /// <summary>The quantization table in zigzag order.</summary>
    public ushort[] QuantizationTable { get; private set; } = [];

    /// <summary>The Huffman table for DC coefficients.</summary>
    public HuffmanTable? Dc { get; private set; }

    /// <summary>The Huffman table for AC coefficients.</summary>
    public HuffmanTable? Ac { get; private set; }

    /// <summary>Returns a copy with one block per MCU, for a non-interleaved scan.</summary>
    public SequentialComponent AsNonInterleaved() => new(id, 1, 1, stepsNumber);

    /// <summary>Sets the tables that are in effect at the start of the scan.</summary>
    public void SetTables(ushort[] steps, HuffmanTable dc, HuffmanTable ac) =>
        (QuantizationTable, Dc, Ac) = (steps, dc, ac);
}
