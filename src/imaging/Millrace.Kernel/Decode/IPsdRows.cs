namespace Millrace.Kernel.Decode;

/// <summary>The pixels of a Photoshop document, with interleaved channels and straight alpha.</summary>
internal interface IPsdRows
{
    /// <summary>The number of channels, including alpha.</summary>
    int Channels { get; }

    /// <summary>Reads the next row. Samples have 8 bits, or 16 big-endian bits in a 16-bit document.</summary>
    void Read(Span<byte> row);
}
