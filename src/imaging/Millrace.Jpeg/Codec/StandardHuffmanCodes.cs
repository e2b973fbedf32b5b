namespace Millrace.Jpeg.Codec;

/// <summary>
/// The typical Huffman tables from T.81 K.3. They are not optimal for a particular image, but they work well for any
/// image and are known before the first block is encoded.
/// </summary>
internal sealed class StandardHuffmanCodes
{
    /// <summary>The largest magnitude category of a DC difference, in bits.</summary>
    public const int DcSizeMax = 11;

    /// <summary>The largest magnitude category of an AC coefficient, in bits.</summary>
    public const int AcSizeMax = 10;

    private const int EndOfBlockSymbol = 0;
    private const int ZeroRunSymbol = 0xF0;

    private static readonly byte[] DcSizes = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11];

    private readonly int _index;
    private readonly HuffmanCodes _dc;
    private readonly HuffmanCodes _ac;

    private StandardHuffmanCodes(int index, byte[] dcCounts, byte[] acCounts, string acSymbols)
    {
        _index = index;
        _dc = new HuffmanCodes(dcCounts, DcSizes);
        _ac = new HuffmanCodes(acCounts, Convert.FromHexString(acSymbols));
    }

    public static StandardHuffmanCodes Luminance { get; } = new(
        0, [0, 1, 5, 1, 1, 1, 1, 1, 1, 0, 0, 0, 0, 0, 0, 0], [0, 2, 1, 3, 3, 2, 4, 3, 5, 5, 4, 4, 0, 0, 1, 0x7D],
        "0102030004110512213141061351610722711432"
        + "8191A1082342B1C11552D1F02433627282090A161718191A25262728292A343536"
        + "3738393A434445464748494A535455565758595A636465666768696A737475767778797A838485868788898A92939495969798999A"
        + "A2A3A4A5A6A7A8A9AAB2B3B4B5B6B7B8B9BAC2C3C4C5C6C7C8C9CAD2D3D4D5D6D7D8D9DAE1E2E3E4E5E6E7E8E9EAF1F2F3F4F5F6F7"
        + "F8F9FA");

    public static StandardHuffmanCodes Chrominance { get; } = new(
        1, [0, 3, 1, 1, 1, 1, 1, 1, 1, 1, 1, 0, 0, 0, 0, 0], [0, 2, 1, 2, 4, 4, 3, 4, 7, 5, 4, 4, 0, 1, 2, 0x77],
        "0001020311040521310612415107617113223281081442"
        + "91A1B1C109233352F0156272D10A162434E125F11718191A262728292A35363738393A434445464748494A535455565758595A6364"
        + "65666768696A737475767778797A82838485868788898A92939495969798999AA2A3A4A5A6A7A8A9AAB2B3B4B5B6B7B8B9BAC2C3C4"
        + "C5C6C7C8C9CAD2D3D4D5D6D7D8D9DAE2E3E4E5E6E7E8E9EAF2F3F4F5F6F7F8F9FA");

    /// <summary>The codes for the magnitude categories of DC differences.</summary>
    public HuffmanCodes DcCodes => _dc;

    /// <summary>The codes for the run/size symbols of AC coefficients.</summary>
    public HuffmanCodes AcCodes => _ac;

    /// <summary>The EOB code, which indicates that all remaining coefficients of the block are zero.</summary>
    public BitString EndOfBlock => _ac[EndOfBlockSymbol];

    /// <summary>The ZRL code, which represents a run of 16 zeros.</summary>
    public BitString ZeroRun => _ac[ZeroRunSymbol];

    /// <summary>
    /// The table selector byte for the scan header: DC table in the high four bits, AC table in the low four.
    /// </summary>
    public byte TableSelector => (byte)((_index << 4) | _index);

    /// <summary>The body of a DHT segment that defines both tables.</summary>
    public byte[] Tables => [(byte)_index, .. _dc.Table, (byte)(0x10 | _index), .. _ac.Table];

    /// <summary>Encodes a DC difference.</summary>
    /// <param name="difference">The difference from the DC coefficient of the previous block.</param>
    /// <param name="size">The magnitude category, 0 to 11.</param>
    public BitString EncodeDc(int difference, int size) => _dc[size].AppendSigned(difference, size);

    /// <summary>Encodes a nonzero AC coefficient.</summary>
    /// <param name="zeros">The number of preceding zero coefficients, 0 to 15.</param>
    /// <param name="size">The magnitude category, 1 to 10.</param>
    public BitString EncodeAc(int zeros, int value, int size) => _ac[(zeros << 4) | size].AppendSigned(value, size);
}
